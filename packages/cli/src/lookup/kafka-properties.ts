/** Kafka has its own names for the TLS properties of its client of ZooKeeper. */

const prefix = 'zookeeper.ssl.';

/** The key that enables TLS. */
export const kafkaSwitch = 'zookeeper.ssl.client.enable';

/** ZooKeeper's key for each key of Kafka. */
export const kafkaKeys: ReadonlyMap<string, string> = new Map([
  [kafkaSwitch, 'zookeeper.client.secure'],
  [`${prefix}enabled.protocols`, `${prefix}enabledProtocols`],
  [`${prefix}cipher.suites`, `${prefix}ciphersuites`],
  [`${prefix}crl.enable`, `${prefix}crl`],
  [`${prefix}ocsp.enable`, `${prefix}ocsp`],
  ...['keyStore', 'trustStore'].flatMap((store) =>
    ['location', 'password', 'type'].map(
      (part) => [`${prefix}${store.toLowerCase()}.${part}`, `${prefix}${store}.${part}`] as const,
    ),
  ),
]);

/** Adds ZooKeeper's key for each key of Kafka. One that is already set keeps its value. */
export function withKafkaKeys(entries: readonly [string, string][]): Map<string, string> {
  const properties = new Map(entries);
  for (const [ofKafka, own] of kafkaKeys) {
    const value = properties.get(ofKafka);
    if (value && !properties.has(own)) properties.set(own, value);
  }
  return properties;
}
