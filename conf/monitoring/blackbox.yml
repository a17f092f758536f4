# The module of the blackbox exporter for the job "cmonha-ui-probe" of prometheus.yml. It opens the first page of the web UI, as a
# user does before the login, and follows redirects. The exporter must run in the users' network.
modules:
  cmonha-ui:
    prober: http
    # This is below the job's scrape_timeout, so that a probe without an answer counts as failed, and not as missing.
    timeout: 8s
    http:
      # The exporter tries only one address of a name, and its host may have no route for IPv6.
      # Without an IPv4 address it uses IPv6.
      preferred_ip_protocol: ip4
      tls_config:
        # This accepts a self-signed certificate. If the exporter's host trusts yours, write false to have it verified too.
        insecure_skip_verify: true
