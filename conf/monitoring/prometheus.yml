# The part of prometheus.yml for cmonha-ui: the same for every cluster, and for any number of them. Beside prometheus.yml make
# the directory cmonha-ui, with rules.yml and a file of the nodes of each cluster. A machine that has the cluster file makes it:
#
#   cmonha-ui targets >NAME.new && mv NAME.new NAME.json
#
# Prometheus reads it again when it changes. Its own address must be in `allow`, section [check] of the cluster file.
rule_files:
  - cmonha-ui/rules.yml

scrape_configs:
  - job_name: cmonha-ui
    scrape_interval: 5s
    scrape_timeout: 3s
    file_sd_configs:
      - files: [cmonha-ui/*.json]

  # HAProxy's own exporter counts the users' requests, at the port of the cluster page. The file `password` must contain that of
  # "stats" in /etc/cmonha-ui/stats.passwords. Clusters with different passwords or ports each need a copy of this job.
  - job_name: cmonha-ui-haproxy
    scrape_interval: 15s
    params:
      scope: [frontend, backend]
    basic_auth:
      username: stats
      password_file: cmonha-ui/password
    file_sd_configs:
      - files: [cmonha-ui/*.json]
    relabel_configs:
      - source_labels: [__address__]
        regex: '(.*):\d+'
        replacement: '$1:9600'
        target_label: __address__
