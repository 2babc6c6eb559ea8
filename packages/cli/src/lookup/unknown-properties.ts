import { checkUnknownKey, type KeyVocabulary } from '@meerkat/protocol/node';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { kafkaKeys, kafkaSwitch } from './kafka-properties.ts';

/**
 * Applies the rule of `checkUnknownKey` to the properties of a client. Files and flags are often
 * shared with servers and with Kafka, so their keys pass.
 *
 * @returns a warning for each unknown key that concerns security, but lets the command run
 * @throws CliError with exit code 2 for the first key that does not
 */
export function checkUnknownProperties(properties: ReadonlyMap<string, string>): string[] {
  const isSecure = properties.get('zookeeper.client.secure')?.toLowerCase() === 'true';
  const hasJaas = Boolean(properties.get('java.security.auth.login.config'));
  const vocabulary: KeyVocabulary = {
    known,
    namespaces: [
      // A misspelling of Kafka's switch is the reason why TLS is off, so that is no excuse.
      {
        pattern: /^zookeeper\.ssl\.(?!client\.enable$)/i,
        offBecause: !isSecure && 'zookeeper.client.secure is off',
      },
      { pattern: /^zookeeper\.sasl\./i, offBecause: !hasJaas && 'there is no JAAS file' },
    ],
    valueInEffect: (key) => properties.get(key) ?? defaults.get(key),
  };
  return [...properties].flatMap(([name, value]) => {
    // The rest of the name may be a password, after a full-width `=`.
    const [, start = ''] = /^([\w.]+)[^\0-\x7f]/.exec(name) ?? [];
    if (known.includes(start)) {
      const message = `Cannot connect: ${start} is followed by a character outside ASCII; type its line again`;
      throw new CliError(message, invalidInvocation);
    }
    if (value === '' || known.includes(name) || ofOthers.some((keys) => keys.test(name))) return [];
    if (kafkaKeys.has(name)) return [];
    const prefixed = `zookeeper.${name}`;
    // In zoo.cfg, the prefix is optional. Here, a key without it may be one of Kafka.
    if (known.includes(prefixed))
      return properties.has(prefixed) ? [] : `${name} has no effect; a client needs ${prefixed}`;
    const result = checkUnknownKey(name, value, vocabulary);
    if (result === null) return [];
    if (!result.isRefused) return `${name} ${result.text}`;
    throw new CliError(`Cannot connect: ${name} ${result.text}`, invalidInvocation);
  });
}

const defaults = new Map([
  ['zookeeper.client.secure', 'false'],
  ['zookeeper.sasl.client', 'true'],
  ['zookeeper.sasl.clientconfig', 'Client'],
  ['zookeeper.sasl.client.username', 'zookeeper'],
  ['zookeeper.ssl.hostnameVerification', 'true'],
  ['zookeeper.ssl.crl', 'false'],
  ['zookeeper.ssl.ocsp', 'false'],
  [kafkaSwitch, 'false'],
]);

/** The keys that `clientOptionsOf` and `saslOptionsOf` read. */
const known = [
  ...defaults.keys(),
  ...['keyStore', 'client.keyStore', 'trustStore'].flatMap((store) =>
    ['location', 'password', 'passwordPath', 'type'].map((key) => `zookeeper.ssl.${store}.${key}`),
  ),
  'zookeeper.ssl.protocol',
  'zookeeper.ssl.enabledProtocols',
  'zookeeper.ssl.ciphersuites',
  'zookeeper.ssl.context.supplier.class',
  'java.security.auth.login.config',
  'java.security.krb5.conf',
];

/** Keys of servers, and those of the clients of Java and Kafka that add no protection here. */
const ofOthers = [
  /^zookeeper\.ssl\.(quorum\.|server\.trustStore\.|handshake|tcnative\.)/,
  /^zookeeper\.ssl\.(clientAuth|clientHostnameVerification|authProvider|crlFile|crlSoftFail)$/,
  /^zookeeper\.ssl\.(sslProvider|allowReverseDnsLookup|endpoint\.identification\.algorithm)$/,
  /^zookeeper\.sasl\.(serverconfig|client\.(canonicalize\.hostname|allowReverseDnsLookup))$/,
];
