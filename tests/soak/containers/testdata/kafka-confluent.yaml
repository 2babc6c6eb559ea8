# The shape of Kafka's Compose files with Confluent's image: three members, and folders of the host.
x-member: &member
  image: meerkat
  healthcheck: { test: 'echo ruok | nc localhost $$ZOOKEEPER_CLIENT_PORT | grep imok', interval: 5s, retries: 20 }

x-variables: &variables
  ZOOKEEPER_TICK_TIME: 2000
  ZOOKEEPER_INIT_LIMIT: 10
  ZOOKEEPER_SYNC_LIMIT: 5
  ZOOKEEPER_SERVERS: zoo1:22888:23888;zoo2:32888:33888;zoo3:42888:43888
  KAFKA_OPTS: -Dzookeeper.4lw.commands.whitelist=*

services:
  zoo1:
    <<: *member
    environment: { <<: *variables, ZOOKEEPER_SERVER_ID: 1, ZOOKEEPER_CLIENT_PORT: 2181 }
    ports: ['2181:2181']
    volumes: [./zoo1/data:/var/lib/zookeeper/data, ./zoo1/log:/var/lib/zookeeper/log]
  zoo2:
    <<: *member
    environment: { <<: *variables, ZOOKEEPER_SERVER_ID: 2, ZOOKEEPER_CLIENT_PORT: 2182 }
    ports: ['2182:2182']
    volumes: [./zoo2/data:/var/lib/zookeeper/data, ./zoo2/log:/var/lib/zookeeper/log]
  zoo3:
    <<: *member
    environment: { <<: *variables, ZOOKEEPER_SERVER_ID: 3, ZOOKEEPER_CLIENT_PORT: 2183 }
    ports: ['2183:2183']
    volumes: [./zoo3/data:/var/lib/zookeeper/data, ./zoo3/log:/var/lib/zookeeper/log]
