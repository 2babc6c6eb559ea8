# The shape of Kafka's Compose files with Bitnami's image: one server with a named volume.
services:
  zookeeper:
    image: meerkat
    environment: [ALLOW_ANONYMOUS_LOGIN=yes]
    ports: ['2181:2181']
    volumes: [zookeeper_data:/bitnami]

volumes:
  zookeeper_data:
