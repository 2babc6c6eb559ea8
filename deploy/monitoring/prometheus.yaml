# Scrapes an ensemble from "meerkat init" over TLS. Give each ensemble a job of its own.
rule_files: [alerts.yaml]
scrape_configs:
  # With "meerkat" at the start of the name, the alerts also know members that have never answered.
  - job_name: meerkat-orders
    scrape_interval: 15s
    # For an admin port without TLS, remove scheme and tls_config.
    scheme: https
    tls_config:
      # From the directory of any user in cluster/clients. The path is relative to this file.
      ca_file: ca.pem
      # Only with admin.needClientAuth=true:
      #cert_file: client.pem
      #key_file: client.pem
    static_configs:
      # The members' certificates must have these names.
      - targets: [zk1.example:8080, zk2.example:8080, zk3.example:8080]
