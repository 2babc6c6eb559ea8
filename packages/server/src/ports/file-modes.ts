/**
 * The modes of new files and directories. Logs and snapshots contain the data of all znodes, so
 * other users of the machine must not read them. `close-data.ts` closes those of ZooKeeper.
 */
export const fileModes = { file: 0o600, directory: 0o700 } as const;
