/** The sizes of the files that users write, bytes. They have no configuration keys. */
export const fileLimits = {
  /** zoo.cfg, the dynamic file, client.properties, java.env, ensemble.json. */
  settingsBytesMax: 4_194_304,
  /** A file with one value: myid, a password, the key of a backup, the oracle. */
  valueBytesMax: 65_536,
  /** A key store, trust store or PEM file: about 10,000 certificates. */
  storeBytesMax: 16_777_216,
  /** The revocation lists of `crlFile`: about a million entries. */
  revocationBytesMax: 67_108_864,
  /** A line of a script. Scripts are streamed, so they can have any number of lines. */
  lineBytesMax: 67_108_864,
} as const;
