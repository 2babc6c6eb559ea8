# The shape of SolrCloud's Compose files: three members of the official image, with metrics.
x-variables: &variables
  ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
  ZOO_4LW_COMMANDS_WHITELIST: mntr, conf, ruok
  ZOO_CFG_EXTRA: metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider metricsProvider.httpPort=7000 metricsProvider.exportJvmInfo=true

services:
  zoo1:
    image: meerkat
    hostname: zoo1
    environment: { <<: *variables, ZOO_MY_ID: 1 }
    ports: ['2181:2181', '7001:7000']
  zoo2:
    image: meerkat
    hostname: zoo2
    environment: { <<: *variables, ZOO_MY_ID: 2 }
    ports: ['2182:2181']
  zoo3:
    image: meerkat
    hostname: zoo3
    environment: { <<: *variables, ZOO_MY_ID: 3 }
    ports: ['2183:2181']
