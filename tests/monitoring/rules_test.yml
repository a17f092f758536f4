# Each alert of conf/monitoring/rules.yml: silent while all is well, on at its fault, off after it.
# promtool test rules rules_test.yml
rule_files: [../../conf/monitoring/rules.yml]
evaluation_interval: 5s
tests:
  - name: requests fail, at first only by the word of one node
    interval: 5s
    input_series:
      - series: 'cmonha_users_served{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x11 0x23 1x11'
      - series: 'cmonha_users_served{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201"}'
        values: '0x47'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaUsersNotServed
        exp_alerts: []
      - eval_time: 90s
        alertname: CmonhaUsersNotServed
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "critical"}
            exp_annotations:
              summary: 'Requests to the web UI of 10.0.0.200 fail: see "cmonha-ui status --cluster".'
      - eval_time: 3m10s
        alertname: CmonhaUsersNotServed
        exp_alerts: []
  - name: the nodes contradict each other, while at first one knows better
    interval: 5s
    input_series:
      - series: 'cmonha_service_disputed{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x35 0x11'
      - series: 'cmonha_users_served{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201"}'
        values: '1x11 stale'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaServiceDisputed
        exp_alerts: []
      - eval_time: 90s
        alertname: CmonhaServiceDisputed
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "warning"}
            exp_annotations:
              summary: 'It is unknown whether users of 10.0.0.200 are served: see "cmonha-ui status --cluster".'
      - eval_time: 3m10s
        alertname: CmonhaServiceDisputed
        exp_alerts: []
  - name: short outages add up
    interval: 5s
    input_series:
      - series: 'cmonha_outage_seconds{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", period="hour"}'
        values: '0+10x9 90x90'
      - series: 'cmonha_outage_seconds{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", period="day"}'
        values: '0+10x9 90x90'
    alert_rule_test:
      - eval_time: 25s
        alertname: CmonhaDowntime
        exp_alerts: []
      - eval_time: 60s
        alertname: CmonhaDowntime
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "warning"}
            exp_annotations:
              summary: 'Users of 10.0.0.200 were not served for 1m 30s of the last hour: see "cmonha-ui history".'
      - eval_time: 7m
        alertname: CmonhaDowntime
        exp_alerts: []
  - name: no leader
    interval: 5s
    input_series:
      - series: 'cmonha_shown{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x11 0x23 1x11'
      - series: 'cmonha_shown{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201"}'
        values: '0x47'
      - series: 'cmonha_shown{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '0x47'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaNoLeader
        exp_alerts: []
      - eval_time: 70s
        alertname: CmonhaNoLeader
        exp_alerts: []
      - eval_time: 90s
        alertname: CmonhaNoLeader
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "critical"}
            exp_annotations:
              summary: 'No node of 10.0.0.200 can serve users, because there is no leader or no web UI responds: see "cmonha-ui status --cluster".'
              description: '"curl http://NODE:9201/" on a node says why; an election takes some seconds.'
      - eval_time: 3m10s
        alertname: CmonhaNoLeader
        exp_alerts: []
  - name: no node answers, so none is the leader
    interval: 5s
    input_series:
      - series: 'up{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x11 0x11 1x11'
      - series: 'cmonha_shown{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x11 stale _x10 1x11'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaNoLeader
        exp_alerts: []
      - eval_time: 90s
        alertname: CmonhaNoLeader
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "critical"}
            exp_annotations:
              summary: 'No node of 10.0.0.200 can serve users, because there is no leader or no web UI responds: see "cmonha-ui status --cluster".'
              description: '"curl http://NODE:9201/" on a node says why; an election takes some seconds.'
      - eval_time: 2m10s
        alertname: CmonhaNoLeader
        exp_alerts: []
  - name: no targets
    interval: 5s
    input_series:
      - series: 'up{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x11 stale _x23 1x11'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaNotScraped
        exp_alerts: []
      - eval_time: 2m10s
        alertname: CmonhaNotScraped
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", severity: "warning"}
            exp_annotations:
              summary: 'Prometheus lacks targets for every cluster: give it the output of "cmonha-ui targets".'
      - eval_time: 3m20s
        alertname: CmonhaNotScraped
        exp_alerts: []
  - name: two leaders
    interval: 5s
    input_series:
      - series: 'cmonha_reason{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", cmonha_reason="two-leaders"}'
        values: '0x11 1x11 0x11'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaTwoLeaders
        exp_alerts: []
      - eval_time: 65s
        alertname: CmonhaTwoLeaders
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "critical"}
            exp_annotations:
              summary: 'Two controllers of 10.0.0.200 claim to lead, so neither gets users: if this persists, restart cmon on the earlier leader, the one that "cmonha-ui history" shows leading before the other.'
      - eval_time: 2m10s
        alertname: CmonhaTwoLeaders
        exp_alerts: []
  - name: VIP on no node
    interval: 5s
    input_series:
      - series: 'cmonha_vip_held{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", vip="10.0.0.200"}'
        values: '1x11 0x11 0x11'
      - series: 'cmonha_vip_held{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", vip="10.0.0.200"}'
        values: '0x11 0x11 1x11'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaVipMissing
        exp_alerts: []
      - eval_time: 80s
        alertname: CmonhaVipMissing
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", vip: "10.0.0.200", severity: "critical"}
            exp_annotations:
              summary: 'No node of 10.0.0.200 reports the virtual IP 10.0.0.200: see "cmonha-ui status --cluster".'
      - eval_time: 2m10s
        alertname: CmonhaVipMissing
        exp_alerts: []
  - name: no proxy takes users
    interval: 5s
    input_series:
      - series: 'cmonha_takes_users{job="cmonha-ui", cluster="10.0.0.101", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x11 0x11 0x11'
      - series: 'cmonha_takes_users{job="cmonha-ui", cluster="10.0.0.101", node="cc2", instance="10.0.0.102:9201"}'
        values: '0x11 0x11 1x11'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaNoProxy
        exp_alerts: []
      - eval_time: 80s
        alertname: CmonhaNoProxy
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.101", severity: "critical"}
            exp_annotations:
              summary: 'No proxy of 10.0.0.101 passes the check of the load balancer: run "cmonha-ui undrain" on a drained proxy, or "cmonha-ui status" on the others.'
      - eval_time: 2m10s
        alertname: CmonhaNoProxy
        exp_alerts: []
  - name: VIP on two nodes
    interval: 5s
    input_series:
      - series: 'cmonha_vip_held{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", vip="10.0.0.200"}'
        values: '1x11 1x11 1x11'
      - series: 'cmonha_vip_held{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", vip="10.0.0.200"}'
        values: '0x11 1x11 0x11'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaVipTwice
        exp_alerts: []
      - eval_time: 80s
        alertname: CmonhaVipTwice
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", vip: "10.0.0.200", severity: "critical"}
            exp_annotations:
              summary: '2 nodes of 10.0.0.200 have the virtual IP 10.0.0.200: see "cmonha-ui status --cluster", and check that VRRP passes between them.'
      - eval_time: 2m10s
        alertname: CmonhaVipTwice
        exp_alerts: []
  - name: VIP moved
    interval: 5s
    input_series:
      - series: 'cmonha_vip_held{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", vip="10.0.0.200"}'
        values: '1x11 0x83'
      - series: 'cmonha_vip_held{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", vip="10.0.0.200"}'
        values: '0x11 1x83'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaVipMoved
        exp_alerts: []
      - eval_time: 65s
        alertname: CmonhaVipMoved
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", vip: "10.0.0.200", severity: "info"}
            exp_annotations:
              summary: 'The virtual IP 10.0.0.200 of 10.0.0.200 has moved in the last five minutes: see "cmonha-ui history".'
      - eval_time: 6m30s
        alertname: CmonhaVipMoved
        exp_alerts: []
  - name: VIP moved by a drain, and later by a failure
    interval: 5s
    input_series:
      - series: 'cmonha_drained{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '0x11 1x119'
      - series: 'cmonha_vip_held{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", vip="10.0.0.200"}'
        values: '0x11 1x107 0x11'
    alert_rule_test:
      - eval_time: 65s
        alertname: CmonhaVipMoved
        exp_alerts: []
      - eval_time: 10m10s
        alertname: CmonhaVipMoved
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", vip: "10.0.0.200", severity: "info"}
            exp_annotations:
              summary: 'The virtual IP 10.0.0.200 of 10.0.0.200 has moved in the last five minutes: see "cmonha-ui history".'
  - name: users are sent elsewhere than to the leader
    interval: 5s
    input_series:
      - series: 'cmonha_shown{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x35'
      - series: 'cmonha_shown{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201"}'
        values: '0x35'
      - series: 'cmonha_haproxy_server_up{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", backend="cmonha_ui_81_servers", server="cc1"}'
        values: '1x11 0x11 1x11'
      - series: 'cmonha_haproxy_server_up{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", backend="cmonha_ui_81_servers", server="cc2"}'
        values: '0x11 1x11 0x11'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaUsersElsewhere
        exp_alerts: []
      - eval_time: 85s
        alertname: CmonhaUsersElsewhere
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", backend: "cmonha_ui_81_servers", server: "cc2", severity: "critical"}
            exp_annotations:
              summary: 'HAProxy of cc3 in 10.0.0.200 sends users to cc2, which does not report that it can serve them: see "cmonha-ui status --cluster".'
      - eval_time: 2m10s
        alertname: CmonhaUsersElsewhere
        exp_alerts: []
  - name: node silent
    interval: 5s
    input_series:
      - series: 'up{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '1x11 0x11 1x11'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaNodeSilent
        exp_alerts: []
      - eval_time: 85s
        alertname: CmonhaNodeSilent
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", severity: "warning"}
            exp_annotations:
              summary: 'cc3 of 10.0.0.200 is down, or Prometheus cannot reach its health check: see "cmonha-ui status --cluster" on another node.'
      - eval_time: 2m10s
        alertname: CmonhaNodeSilent
        exp_alerts: []
  - name: cluster files differ
    interval: 5s
    input_series:
      - series: 'cmonha_cluster_file_info{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", checksum="a"}'
        values: '1x400'
      - series: 'cmonha_cluster_file_info{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", checksum="b"}'
        values: '_x11 1x240 stale'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaClusterFilesDiffer
        exp_alerts: []
      - eval_time: 9m
        alertname: CmonhaClusterFilesDiffer
        exp_alerts: []
      - eval_time: 12m
        alertname: CmonhaClusterFilesDiffer
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "warning"}
            exp_annotations:
              summary: 'The nodes of 10.0.0.200 have applied 2 different cluster files: see "cmonha-ui status --cluster", which says how to make them equal without undoing a rollback.'
      - eval_time: 23m
        alertname: CmonhaClusterFilesDiffer
        exp_alerts: []
  - name: cluster files differ in comments, and later in settings
    interval: 5s
    input_series:
      - series: 'cmonha_cluster_file_info{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", checksum="a"}'
        values: '1x400'
      - series: 'cmonha_cluster_file_info{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", checksum="b"}'
        values: '1x400'
      - series: 'cmonha_settings_info{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", checksum="s"}'
        values: '1x400'
      - series: 'cmonha_settings_info{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", checksum="s"}'
        values: '1x179 stale'
      - series: 'cmonha_settings_info{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", checksum="t"}'
        values: '_x180 1x220'
    alert_rule_test:
      - eval_time: 14m
        alertname: CmonhaClusterFilesDiffer
        exp_alerts: []
      - eval_time: 26m
        alertname: CmonhaClusterFilesDiffer
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "warning"}
            exp_annotations:
              summary: 'The nodes of 10.0.0.200 have applied 2 different cluster files: see "cmonha-ui status --cluster", which says how to make them equal without undoing a rollback.'
  - name: a drained node is silent until after its drain
    interval: 5s
    input_series:
      - series: 'up{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '1x11 0x200'
      - series: 'cmonha_drained{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '1x11 stale'
      - series: 'cmonha_drain_end_timestamp_seconds{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '600x11 stale'
    alert_rule_test:
      - eval_time: 9m
        alertname: CmonhaNodeSilent
        exp_alerts: []
      - eval_time: 11m
        alertname: CmonhaNodeSilent
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", severity: "warning"}
            exp_annotations:
              summary: 'cc3 of 10.0.0.200 is down, or Prometheus cannot reach its health check: see "cmonha-ui status --cluster" on another node.'
  - name: the leader reaches neither follower, and only cc3 is running
    interval: 5s
    input_series:
      - series: 'cmonha_peer_reachable{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", peer="cc2"}'
        values: '0x60'
      - series: 'cmonha_peer_reachable{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", peer="cc3"}'
        values: '1x11 0x24 1x23'
      - series: 'cmonha_role{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", cmonha_role="follower"}'
        values: '0x60'
      - series: 'cmonha_role{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", cmonha_role="follower"}'
        values: '1x60'
      - series: 'cmonha_controller_port{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201"}'
        values: '9501x60'
      - series: 'cmonha_controller_port{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '9500x60'
    alert_rule_test:
      - eval_time: 1m50s
        alertname: CmonhaFollowerUnreachable
        exp_alerts: []
      - eval_time: 2m10s
        alertname: CmonhaFollowerUnreachable
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", severity: "warning"}
            exp_annotations:
              summary: 'The leader of 10.0.0.200 cannot reach TCP port 9500 of cc3, although that controller is running: run "cmonha-ui verify".'
      - eval_time: 3m10s
        alertname: CmonhaFollowerUnreachable
        exp_alerts: []
  - name: versions differ
    interval: 5s
    input_series:
      - series: 'cmonha_build_info{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201", version="1"}'
        values: '1x1600'
      - series: 'cmonha_build_info{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", version="2"}'
        values: '_x11 1x800 stale'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaVersionsDiffer
        exp_alerts: []
      - eval_time: 59m
        alertname: CmonhaVersionsDiffer
        exp_alerts: []
      - eval_time: 65m
        alertname: CmonhaVersionsDiffer
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", severity: "warning"}
            exp_annotations:
              summary: 'The nodes of 10.0.0.200 run 2 different versions of cmonha-ui: upgrade the older nodes, which "cmonha-ui status --cluster" shows.'
      - eval_time: 70m
        alertname: CmonhaVersionsDiffer
        exp_alerts: []
  - name: edit not applied
    interval: 5s
    input_series:
      - series: 'cmonha_cluster_file_edited{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '0x11 1x200 0x20'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaNotApplied
        exp_alerts: []
      - eval_time: 9m
        alertname: CmonhaNotApplied
        exp_alerts: []
      - eval_time: 12m
        alertname: CmonhaNotApplied
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", severity: "warning"}
            exp_annotations:
              summary: 'The cluster file of cc3 in 10.0.0.200 was edited and not applied: see "cmonha-ui status" there, which says how to apply the edit, or how to keep a rollback.'
      - eval_time: 18m30s
        alertname: CmonhaNotApplied
        exp_alerts: []
  - name: problem of a node
    interval: 5s
    input_series:
      - series: 'cmonha_problem_info{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", kind="unit", severity="warning"}'
        values: '_x12 1x23 stale'
      - series: 'cmonha_problem_info{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", kind="not-applied", severity="warning"}'
        values: '1x50'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaProblem
        exp_alerts: []
      - eval_time: 2m10s
        alertname: CmonhaProblem
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", kind: "unit", severity: "warning"}
            exp_annotations:
              summary: 'cc3 of 10.0.0.200 has a problem of kind unit: see "cmonha-ui status" there.'
      - eval_time: 3m20s
        alertname: CmonhaProblem
        exp_alerts: []
  - name: a problem has the node's severity and remedy, and is one alert
    interval: 5s
    input_series:
      - series: 'cmonha_problems{job="cmonha-ui", cluster="c", node="cc3", instance="i", kind="new"}'
        values: '1x30'
      - series: 'cmonha_problem_info{job="cmonha-ui", cluster="c", node="cc3", instance="i", kind="new", severity="critical", remedy="mend it"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 2m
        alertname: CmonhaProblem
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "c", node: "cc3", instance: "i", kind: "new", severity: "critical", remedy: "mend it"}
            exp_annotations:
              summary: 'cc3 of c has a problem of kind new: see "cmonha-ui status" there. Remedy: mend it.'
  - name: a remedy that applies a file has its condition and its node
    interval: 5s
    input_series:
      - series: 'cmonha_problem_info{job="cmonha-ui", cluster="c", node="cc3", instance="i", kind="new", severity="warning", remedy="run cmonha-ui apply --cluster"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 2m
        alertname: CmonhaProblem
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "c", node: "cc3", instance: "i", kind: "new", severity: "warning", remedy: "run cmonha-ui apply --cluster"}
            exp_annotations:
              summary: 'cc3 of c has a problem of kind new: see "cmonha-ui status" there. Remedy on that node, if that shows no edit and no difference between the nodes: run cmonha-ui apply --cluster.'
  - name: no leader for web UIs that follow it; then two, which is another alert
    interval: 5s
    input_series:
      - series: 'cmonha_shown{job="cmonha-ui", cluster="c", node="cc1"}'
        values: '1x30'
      - series: 'cmonha_has_data{job="cmonha-ui", cluster="c", node="cc1"}'
        values: '0x30'
      - series: 'cmonha_reason{job="cmonha-ui", cluster="c", node="cc1", cmonha_reason="two-leaders"}'
        values: '0x15 1x15'
    alert_rule_test:
      - eval_time: 1m
        alertname: CmonhaNoLeader
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "c", severity: "critical"}
            exp_annotations:
              summary: 'No node of c can serve users, because there is no leader or no web UI responds: see "cmonha-ui status --cluster".'
              description: '"curl http://NODE:9201/" on a node says why; an election takes some seconds.'
      - eval_time: 2m
        alertname: CmonhaNoLeader
        exp_alerts: []
  - name: reload needed
    interval: 5s
    input_series:
      - series: 'cmonha_unit_outdated{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", unit="cmonha-ui-haproxy.service"}'
        values: '0x11 1x200 0x20'
      - series: 'cmonha_problems{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", kind="outdated"}'
        values: '0x11 1x200 0x20'
    alert_rule_test:
      - eval_time: 9m
        alertname: CmonhaReloadNeeded
        exp_alerts: []
      - eval_time: 12m
        alertname: CmonhaReloadNeeded
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", unit: "cmonha-ui-haproxy.service", severity: "warning"}
            exp_annotations:
              summary: 'cmonha-ui-haproxy.service of cc3 in 10.0.0.200 runs an older program than is installed: see "cmonha-ui status" there.'
      - eval_time: 12m
        alertname: CmonhaProblem
        exp_alerts: []
      - eval_time: 18m30s
        alertname: CmonhaReloadNeeded
        exp_alerts: []
  - name: a server is drained
    interval: 5s
    input_series:
      - series: 'cmonha_haproxy_server_drained{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", backend="cmonha_ui_81_servers", server="cc1"}'
        values: '0x11 1x400 0x20'
      - series: 'cmonha_haproxy_server_drained{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", backend="cmonha_ui_82_servers", server="cc1"}'
        values: '0x431'
    alert_rule_test:
      - eval_time: 29m
        alertname: CmonhaServerDrained
        exp_alerts: []
      - eval_time: 32m
        alertname: CmonhaServerDrained
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", server: "cc1", severity: "warning"}
            exp_annotations:
              summary: 'HAProxy of cc3 in 10.0.0.200 sends no users to cc1, which an administrator disabled or drained: see "cmonha-ui status" on cc3.'
      - eval_time: 35m
        alertname: CmonhaServerDrained
        exp_alerts: []
  - name: the certificate has 21 days left at the second minute, and is renewed at the sixth
    interval: 5s
    input_series:
      - series: 'cmonha_certificate_expiry_timestamp_seconds{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '1814520x71 7776000x24'
      - series: 'cmonha_problems{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", kind="certificate-expiring"}'
        values: '0x23 1x47 0x24'
    alert_rule_test:
      - eval_time: 2m
        alertname: CmonhaCertificateExpiring
        exp_alerts: []
      - eval_time: 5m
        alertname: CmonhaCertificateExpiring
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", severity: "warning"}
            exp_annotations:
              summary: 'The certificate that cc3 of 10.0.0.200 serves expires in 20d 23h 57m 0s: renew it as "cmonha-ui status" says there.'
      - eval_time: 5m
        alertname: CmonhaCertificateExpired
        exp_alerts: []
      - eval_time: 5m
        alertname: CmonhaProblem
        exp_alerts: []
      - eval_time: 7m
        alertname: CmonhaCertificateExpiring
        exp_alerts: []
  - name: a certificate for 160 hours has four days left, and only another node's renewal is overdue
    interval: 5s
    input_series:
      - series: 'cmonha_certificate_expiry_timestamp_seconds{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '345600x36'
      - series: 'cmonha_problems{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", kind="certificate-expiring"}'
        values: '0x36'
      - series: 'cmonha_problems{job="cmonha-ui", cluster="10.0.0.200", node="cc2", instance="10.0.0.102:9201", kind="certificate-expiring"}'
        values: '1x36'
    alert_rule_test:
      - eval_time: 3m
        alertname: CmonhaCertificateExpiring
        exp_alerts: []
  - name: the certificate expires at the second minute, and is renewed at the sixth
    interval: 5s
    input_series:
      - series: 'cmonha_certificate_expiry_timestamp_seconds{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201"}'
        values: '120x71 7776000x24'
      - series: 'cmonha_problems{job="cmonha-ui", cluster="10.0.0.200", node="cc3", instance="10.0.0.103:9201", kind="certificate-expired"}'
        values: '0x23 1x47 0x24'
    alert_rule_test:
      - eval_time: 2m
        alertname: CmonhaCertificateExpired
        exp_alerts: []
      - eval_time: 5m
        alertname: CmonhaCertificateExpired
        exp_alerts:
          - exp_labels: {job: "cmonha-ui", cluster: "10.0.0.200", node: "cc3", instance: "10.0.0.103:9201", severity: "critical"}
            exp_annotations:
              summary: 'The certificate that cc3 of 10.0.0.200 serves has expired, and browsers refuse it: renew it as "cmonha-ui status" says there.'
      - eval_time: 5m
        alertname: CmonhaCertificateExpiring
        exp_alerts: []
      - eval_time: 5m
        alertname: CmonhaProblem
        exp_alerts: []
      - eval_time: 7m
        alertname: CmonhaCertificateExpired
        exp_alerts: []
  - name: the probe fails for 50 s, and from the second minute to the fourth, while the nodes see no fault and one is drained
    interval: 10s
    input_series:
      - series: 'probe_success{job="cmonha-ui-probe", cluster="10.0.0.200", instance="https://10.0.0.200/", exporter="172.17.5.9:9115"}'
        values: '1 0x4 1x5 0x11 1x5'
      - series: 'probe_success{job="another", cluster="10.0.0.200", instance="https://example.com/"}'
        values: '0x29'
      - series: 'cmonha_users_served{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x29'
      - series: 'cmonha_drained{job="cmonha-ui", cluster="10.0.0.200", node="cc1", instance="10.0.0.101:9201"}'
        values: '1x29'
    alert_rule_test:
      - eval_time: 55s
        alertname: CmonhaProbeFailed
        exp_alerts: []
      - eval_time: 2m55s
        alertname: CmonhaProbeFailed
        exp_alerts: []
      - eval_time: 3m
        alertname: CmonhaProbeFailed
        exp_alerts:
          - exp_labels: {job: "cmonha-ui-probe", cluster: "10.0.0.200", instance: "https://10.0.0.200/", exporter: "172.17.5.9:9115", severity: "critical"}
            exp_annotations:
              summary: >-
                Users of 10.0.0.200 cannot open https://10.0.0.200/, says the probe at 172.17.5.9:9115:
                run "cmonha-ui status --cluster", and see "The address does not answer" in cmonha-ui-troubleshooting(7).
      - eval_time: 4m
        alertname: CmonhaProbeFailed
        exp_alerts: []
  - name: the exporter stops after a failed probe, and returns at the third minute
    interval: 10s
    input_series:
      - series: 'probe_success{job="cmonha-ui-probe", cluster="10.0.0.200", instance="https://10.0.0.200/", exporter="172.17.5.9:9115"}'
        values: '1x4 0 stale _x11 1x5'
      - series: 'up{job="cmonha-ui-probe", cluster="10.0.0.200", instance="https://10.0.0.200/", exporter="172.17.5.9:9115"}'
        values: '1x5 0x11 1x5'
    alert_rule_test:
      - eval_time: 1m55s
        alertname: CmonhaProbeMissing
        exp_alerts: []
      - eval_time: 2m30s
        alertname: CmonhaProbeMissing
        exp_alerts:
          - exp_labels: {job: "cmonha-ui-probe", cluster: "10.0.0.200", instance: "https://10.0.0.200/", exporter: "172.17.5.9:9115", severity: "warning"}
            exp_annotations:
              summary: >-
                The blackbox exporter at 172.17.5.9:9115 gives no result for 10.0.0.200:
                check that it runs, and has the module cmonha-ui. Until then only "cmonha-ui status --cluster" tells whether users are served.
      - eval_time: 2m30s
        alertname: CmonhaProbeFailed
        exp_alerts: []
      - eval_time: 2m30s
        alertname: CmonhaNodeSilent
        exp_alerts: []
      - eval_time: 3m
        alertname: CmonhaProbeMissing
        exp_alerts: []

  - name: the users' figures leave out probes, measurements, inner stages and a former holder
    interval: 15s
    input_series:
      - series: haproxy_frontend_http_responses_total{cluster="a", node="cc1", proxy="cmonha_ui_81_secure", code="2xx"}
        values: 0+600x12
      - series: haproxy_frontend_http_responses_total{cluster="a", node="cc1", proxy="cmonha_ui_81_secure", code="5xx"}
        values: 0+90x12
      - series: haproxy_frontend_http_responses_total{cluster="a", node="cc1", proxy="cmonha_ui_81_write", code="5xx"}
        values: 0+15x12
      - series: haproxy_backend_http_responses_total{cluster="a", node="cc1", proxy="cmonha_ui_witness", code="5xx"}
        values: 0+45x12
      - series: haproxy_backend_http_responses_total{cluster="a", node="cc1", proxy="cmonha_ui_81_login", code="5xx"}
        values: 0+15x12
      - series: haproxy_backend_http_responses_total{cluster="a", node="cc1", proxy="cmonha_ui_81_servers", code="2xx"}
        values: 0+120x12
      - series: haproxy_backend_http_responses_total{cluster="a", node="cc1", proxy="cmonha_ui_81_servers", code="5xx"}
        values: 0+15x12
      - series: haproxy_backend_http_responses_total{cluster="a", node="cc2", proxy="cmonha_ui_81_tls", code="2xx"}
        values: 7+0x12
      - series: haproxy_backend_response_time_average_seconds{cluster="a", node="cc1", proxy="cmonha_ui_81_servers"}
        values: 0.25+0x12
      - series: haproxy_backend_response_time_average_seconds{cluster="a", node="cc2", proxy="cmonha_ui_81_tls"}
        values: 9+0x12
    promql_expr_test:
      - expr: round(cluster:cmonha_user_errors:rate1m, 0.25)
        eval_time: 150s
        exp_samples: [{labels: '{cluster="a"}', value: 2}]
      - expr: round(cluster:cmonha_user_requests:rate1m, 0.25)
        eval_time: 150s
        exp_samples: [{labels: '{cluster="a"}', value: 10}]
      - expr: round(cluster:cmonha_user_response_seconds:max, 0.25)
        eval_time: 150s
        exp_samples: [{labels: '{cluster="a"}', value: 0.25}]
