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
  - title: Guides
    details: Set up, back up, monitor, maintain and recover an ensemble, with all commands.
    link: /docs/guides/tutorial
  - title: Reference
    details: Commands, keys, metrics, alerts and limits, the guarantees, the client library and the HTTP API.
    link: /docs/#reference
  - title: Internals
    details: Why it works, the corner cases, the formats, and how it is tested and measured.
    link: /docs/#internals
