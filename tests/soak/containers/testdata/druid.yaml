# The shape of Druid's Compose file: one server of the official image, with only an id.
services:
  zookeeper:
    image: meerkat
    environment: [ZOO_MY_ID=1]
    ports: ['2181:2181']
