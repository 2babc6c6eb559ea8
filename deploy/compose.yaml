# Three members on one machine. Clients connect to 127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183.
name: meerkat

x-member: &member
  image: meerkat
  restart: unless-stopped
  # A member with many clients takes up to a minute to move them to the others.
  stop_grace_period: 65s
  user: "1000:1000"
  read_only: true
  cap_drop: [ALL]

x-variables: &variables
  ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
  ZOO_AUTOPURGE_PURGEINTERVAL: 24
  # Two members that have lost their volumes wait for the third, and begin no empty tree.
  ZOO_CFG_EXTRA: bootstrapNeedsAllVoters=true

services:
  zoo1:
    <<: *member
    hostname: zoo1
    environment: { <<: *variables, ZOO_MY_ID: 1 }
    ports: ["127.0.0.1:2181:2181"]
    volumes: [data1:/data, datalog1:/datalog]
  zoo2:
    <<: *member
    hostname: zoo2
    environment: { <<: *variables, ZOO_MY_ID: 2 }
    ports: ["127.0.0.1:2182:2181"]
    volumes: [data2:/data, datalog2:/datalog]
  zoo3:
    <<: *member
    hostname: zoo3
    environment: { <<: *variables, ZOO_MY_ID: 3 }
    ports: ["127.0.0.1:2183:2181"]
    volumes: [data3:/data, datalog3:/datalog]

volumes:
  data1:
  datalog1:
  data2:
  datalog2:
  data3:
  datalog3:
