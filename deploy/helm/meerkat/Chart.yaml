apiVersion: v2
name: meerkat
description: An ensemble of Meerkat, a server with the protocols and files of Apache ZooKeeper
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.25.0-0"
keywords: [zookeeper, coordination]
