layout: home
hero:
  name: Meerkat
  text: ZooKeeper in TypeScript
  tagline: Configuration, locks, leader election and service discovery, with the protocols, files and clients of Apache ZooKeeper.
  image: { src: /logo.svg, alt: "", width: 180, height: 180 }
  actions:
    - { text: Get started, link: /getting-started }
    - { text: Learn in the playground, link: /playground/, target: _self, theme: alt }
    - { text: 中文简介, link: /zh/getting-started, theme: alt }
features:
  - title: Write a program
    details: Common tasks and the code for them, with a client that needs no native code.
    link: /docs/client
  - title: Use a recipe
    details: Locks, elections, queues and caches that work together with those of Curator.
    link: /docs/recipes
  - title: Test your application
    details: Expire sessions and cut networks in an ensemble inside the test process.
    link: /docs/testing
  - title: Operate an ensemble
    details: Set up three members with TLS, metrics and backups, and restart them without downtime.
    link: /docs/production
  - title: Move from ZooKeeper
    details: Change the name of an image, or replace one member at a time.
    link: /docs/migrating
  - title: See how it is tested
    details: Deterministic simulation, the guarantees that it checks, and its limits.
    link: /docs/contributing/simulation
