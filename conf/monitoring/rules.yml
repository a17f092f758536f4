# Alert rules for Prometheus, for the job "cmonha-ui" of prometheus.yml; its targets have the labels `cluster` and `node`.
# Metrics: cmonhachk(8). What to do: cmonha-ui-troubleshooting(7).
groups:
  - name: cmonha-ui
    interval: 5s
    rules:
      - alert: CmonhaUsersNotServed
        expr: max by (job, cluster) (cmonha_users_served{job="cmonha-ui"}) == 0
        for: 15s
        labels: {severity: critical} # kind not-served
        annotations:
          summary: 'Requests to the web UI of {{ $labels.cluster }} fail: see "cmonha-ui status --cluster".'
      - alert: CmonhaServiceDisputed
        expr: >
          max by (job, cluster) (cmonha_service_disputed{job="cmonha-ui"}) == 1
          unless on (job, cluster) cmonha_users_served == 1
        for: 15s
        labels: {severity: warning} # kind disputed
        annotations:
          summary: 'It is unknown whether users of {{ $labels.cluster }} are served: see "cmonha-ui status --cluster".'
      - alert: CmonhaDowntime
        # This catches outages that come again and again, and are each too short for the alert above.
        expr: >
          (max by (job, cluster) (cmonha_outage_seconds{job="cmonha-ui", period="hour"}) > 60) and
          max by (job, cluster) (delta(cmonha_outage_seconds{job="cmonha-ui", period="day"}[5m])) > 1
        labels: {severity: warning}
        annotations:
          summary: 'Users of {{ $labels.cluster }} were not served for {{ $value | humanizeDuration }} of the last hour: see "cmonha-ui history".'
      - alert: CmonhaNoLeader
        # A web UI that follows the leader is shown also while there is none. `up` of a node that does not respond is 0.
        expr: >
          (max by (job, cluster) (cmonha_has_data{job="cmonha-ui"} or cmonha_shown{job="cmonha-ui"}) == 0 or
          max by (job, cluster) (cmonha_shown{job="cmonha-ui"} or up{job="cmonha-ui"} == 0) == 0)
          unless on (job, cluster) cmonha_reason{cmonha_reason="two-leaders"} == 1
        for: 15s
        labels: {severity: critical} # kind no-data
        annotations:
          summary: No node of {{ $labels.cluster }} can serve users, because there is no leader or no web UI responds.
          description: '"curl http://NODE:9201/" on a node says why; an election takes some seconds.'
      - alert: CmonhaTwoLeaders
        expr: max by (job, cluster) (cmonha_reason{job="cmonha-ui", cmonha_reason="two-leaders"}) == 1
        labels: {severity: critical} # kind two-leaders
        annotations:
          summary: Two controllers of {{ $labels.cluster }} report that they are the leader; neither is shown.
      - alert: CmonhaVipMissing
        expr: max by (job, cluster, vip) (cmonha_vip_held{job="cmonha-ui"}) == 0
        for: 10s
        labels: {severity: critical} # kind vip
        annotations:
          summary: No node has the virtual IP {{ $labels.vip }}.
      - alert: CmonhaNoProxy
        expr: max by (job, cluster) (cmonha_takes_users{job="cmonha-ui"}) == 0
        for: 10s
        labels: {severity: critical} # kind no-proxy
        annotations:
          summary: No proxy of {{ $labels.cluster }} passes the check of the load balancer.
      - alert: CmonhaVipTwice
        expr: sum by (job, cluster, vip) (cmonha_vip_held{job="cmonha-ui"}) > 1
        for: 10s
        labels: {severity: critical} # kind vip
        annotations:
          summary: '{{ $value }} nodes have the virtual IP {{ $labels.vip }}: VRRP advertisements are lost between them.'
      - alert: CmonhaUsersElsewhere
        expr: >
          cmonha_haproxy_server_up{job="cmonha-ui"} == 1 unless on (job, cluster, server)
          label_replace(cmonha_shown{job="cmonha-ui"} == 1, "server", "$1", "node", "(.*)")
        for: 15s
        labels: {severity: critical} # kind wrong-server
        annotations:
          summary: HAProxy of {{ $labels.node }} sends users to {{ $labels.server }}, which reports that it cannot serve users.
      - alert: CmonhaVipMoved
        # Not for a drain, which is remembered a little longer than its move.
        expr: >
          sum by (job, cluster, vip) (changes(cmonha_vip_held{job="cmonha-ui"}[5m])) > 0
          unless on (job, cluster) (changes(cmonha_drained{job="cmonha-ui"}[6m]) > 0)
        labels: {severity: info}
        annotations:
          summary: The virtual IP {{ $labels.vip }} has moved in the last five minutes.
      - alert: CmonhaNodeSilent
        expr: >
          up{job="cmonha-ui"} == 0 unless on (job, instance) (last_over_time(cmonha_drained{job="cmonha-ui"}[1d]) == 1 and
          last_over_time(cmonha_drain_end_timestamp_seconds{job="cmonha-ui"}[1d]) > time())
        for: 15s
        labels: {severity: warning}
        annotations:
          summary: cmonhachk of {{ $labels.node }} does not respond.
      - alert: CmonhaNotScraped
        expr: absent(up{job="cmonha-ui"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Prometheus has no targets of the job cmonha-ui: see "targets" in cmonha-ui(8).'
      - alert: CmonhaClusterFilesDiffer
        expr: >
          count by (job, cluster) (count by (job, cluster, checksum) (cmonha_cluster_file_info{job="cmonha-ui"})) > 1 unless
          max by (job, cluster) (count by (job, cluster, checksum) (cmonha_settings_info{job="cmonha-ui"})) ==
          count by (job, cluster) (cmonha_cluster_file_info{job="cmonha-ui"})
        for: 10m
        labels: {severity: warning} # kind files-differ
        annotations:
          summary: The nodes of {{ $labels.cluster }} have applied {{ $value }} different cluster files.
      - alert: CmonhaVersionsDiffer
        expr: count by (job, cluster) (count by (job, cluster, version) (cmonha_build_info{job="cmonha-ui"})) > 1
        for: 1h
        labels: {severity: warning} # kind versions-differ
        annotations:
          summary: The nodes of {{ $labels.cluster }} run {{ $value }} different versions of cmonha-ui.
      - alert: CmonhaNotApplied
        expr: cmonha_cluster_file_edited{job="cmonha-ui"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The cluster file of {{ $labels.node }} was edited and not applied: run "cmonha-ui apply --cluster" there.'
      - alert: CmonhaReloadNeeded
        expr: cmonha_unit_outdated{job="cmonha-ui"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.unit }} of {{ $labels.node }} runs an older program than is installed: see "cmonha-ui status" there.'
      - alert: CmonhaServerDrained
        expr: max by (job, cluster, node, server) (cmonha_haproxy_server_drained{job="cmonha-ui"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: HAProxy of {{ $labels.node }} sends no users to {{ $labels.server }}, which an administrator disabled or drained.
      - alert: CmonhaCertificateExpiring
        expr: (cmonha_certificate_expiry_timestamp_seconds{job="cmonha-ui"} - time() >= 0) < 21 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The certificate that {{ $labels.node }} serves expires in {{ $value | humanizeDuration }}.
      - alert: CmonhaCertificateExpired
        expr: cmonha_certificate_expiry_timestamp_seconds{job="cmonha-ui"} < time()
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The certificate that {{ $labels.node }} serves has expired, and browsers refuse it.
      - alert: CmonhaProblem
        # Severity and remedy are the node's own; before version 0.5.0 it names neither.
        expr: >
          cmonha_problem_info{job="cmonha-ui", kind!~"certificate-expir.*|drained|not-applied|outdated"} or on (job, instance, kind)
          cmonha_problems{job="cmonha-ui", kind!~"certificate-expir.*|drained|not-applied|outdated"} > 0
        for: 1m
        labels: {severity: '{{ if eq $labels.severity "critical" }}critical{{ else }}warning{{ end }}'}
        annotations:
          summary: '{{ $labels.node }} has a problem of kind {{ $labels.kind }}: {{ or $labels.remedy `see "cmonha-ui status"` }} there.'

  # What users get, from the job "cmonha-ui-haproxy". HAProxy can count only the requests that it reads: HTTPS needs a certificate.
  - name: cmonha-ui-users
    interval: 15s
    rules:
      # Only the frontends see the requests that are refused. They also see the measurements and the login service's probes.
      - record: cluster:cmonha_user_errors:rate1m
        expr: >
          clamp_min(sum by (cluster) (
          rate(haproxy_frontend_http_responses_total{proxy=~"cmonha_ui_[0-9]+(_secure|_plain)?", code="5xx"}[1m]) or
          -rate(haproxy_backend_http_responses_total{proxy=~"cmonha_ui_(witness.*|[0-9]+_login)", code="5xx"}[1m])), 0)
      # No probe and no measurement passes these backends.
      - record: cluster:cmonha_user_requests:rate1m
        expr: >
          cluster:cmonha_user_errors:rate1m + sum by (cluster) (
          rate(haproxy_backend_http_responses_total{proxy=~"cmonha_ui_[0-9]+_(servers|tls)", code=~"[1-4]xx"}[1m]))
      # HAProxy keeps the average of the last 1024 requests, also on a node that has lost the virtual IP.
      - record: cluster:cmonha_user_response_seconds:max
        expr: >
          max by (cluster) (haproxy_backend_response_time_average_seconds{proxy=~"cmonha_ui_[0-9]+_(servers|tls)"} and
          ignoring (code) rate(haproxy_backend_http_responses_total{code="2xx"}[1m]) > 0)
