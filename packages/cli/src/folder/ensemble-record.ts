/** The znodes in which the running ensemble has its members, its users and their settings. */

import { createHash } from 'node:crypto';
import {
  BadVersionError,
  ConnectionLossError,
  type ConnectOptions,
  connect,
  NoAuthError,
  NodeExistsError,
  NoNodeError,
  readAcl,
  type ZooKeeper,
} from '@meerkat/client';
import { parseQuorumConfig, type QuorumConfig, recordPath } from '@meerkat/engine';
import { settingsPath } from '@meerkat/server/members';
import { readMemberSettings, writeMemberSettings } from '@meerkat/server/record';
import { parseHosts } from '../base/dial.ts';
import { dialPort } from '../base/dial-port.ts';
import { NoAnswerError } from '../base/exit-codes.ts';
import { memberChangeLimits } from '../base/limits.ts';
import { certificatesIn } from './certificates.ts';
import { InitError, reasonOf } from './init-error.ts';
import { formatManifest, type Manifest, parseManifest } from './manifest.ts';
import { formatRevision, parseRevision, type SettingsRecord } from './settings-record.ts';

/** The manifest in the ensemble. */
export interface StoredManifest {
  readonly manifest: Manifest;
  /** The result of `trustHash` for the authorities of the members. */
  readonly trust: unknown;
  /** That of the znode. */
  readonly version: number;
  /** Whether a restore has written it. The ACLs are then older than its users. */
  readonly isRestored: boolean;
}

/** Reads and writes the record in a session. Methods throw ZooKeeperError. */
export class EnsembleRecord {
  readonly zk: ZooKeeper;

  /** Like `read`, for a superuser. */
  static use<T>(
    server: string,
    options: ConnectOptions,
    action: (record: EnsembleRecord) => Promise<T>,
  ): Promise<T> {
    return EnsembleRecord.read(server, options, async (record) => {
      await requireSuperuser(record.zk);
      return action(record);
    });
  }

  /** Opens a session for one action. Fails at once if no member runs. */
  static async read<T>(
    server: string,
    options: ConnectOptions,
    action: (record: EnsembleRecord) => Promise<T>,
  ): Promise<T> {
    const { recordTimeoutMs: timeoutMs } = memberChangeLimits;
    await Promise.any(
      parseHosts(server).map(async (address) => {
        const failure = await dialPort(address, timeoutMs);
        if (failure !== null)
          throw new NoAnswerError(`no member answers at ${server} (${failure})`);
      }),
    );
    // Soon after the removal of a member, all clients are disconnected once for new passwords.
    const own = { connectTimeoutMs: timeoutMs, retryReads: true };
    const zk = await connect(server, { ...options, ...own }).catch(withoutAnswer);
    try {
      await zk.sync('/zookeeper');
      return await action(new EnsembleRecord(zk));
    } finally {
      await zk.close();
    }
  }

  private constructor(zk: ZooKeeper) {
    this.zk = zk;
  }

  /** The committed configuration. */
  async config(): Promise<QuorumConfig> {
    return parseQuorumConfig(Buffer.from((await this.zk.getConfig()).data ?? []).toString());
  }

  /** Null until a folder has written one. */
  async manifest(): Promise<StoredManifest | null> {
    const { text, version, isRestored } = await this.#read();
    if (text === '') return null;
    try {
      const { trust } = JSON.parse(text) as { trust: unknown };
      return { manifest: parseManifest(text), trust, version, isRestored };
    } catch (error) {
      if (error instanceof InitError) throw error;
      throw new InitError(
        `Cannot read the znode ${recordPath}: it is damaged. Set it to '' as the superuser, and run the command again with the latest folder`,
      );
    }
  }

  /** Fails unless the znode is still as in `before`. */
  async writeManifest(
    manifest: Manifest,
    trust: string,
    before: StoredManifest | null,
  ): Promise<void> {
    const version = before?.version ?? (await this.#create());
    // Even an empty list shows that removals are recorded.
    await this.zk.setData(recordPath, formatManifest({ removed: [], ...manifest, trust }), {
      version,
    });
  }

  /** Null until `meerkat set-up` has reached the ensemble on that member. */
  async settings(id: number): Promise<SettingsRecord | null> {
    const text = await readMemberSettings(this.zk, id);
    return text === '' ? null : parseRevision(text, `the znode ${settingsPath(id)}`);
  }

  /** Only the machine of the member writes it. */
  async writeSettings(id: number, record: SettingsRecord): Promise<void> {
    const text = formatRevision(record);
    if ((await readMemberSettings(this.zk, id)) === text) return;
    await this.#create();
    await writeMemberSettings(this.zk, id, text);
  }

  async #read(): Promise<{ text: string; version: number; isRestored: boolean }> {
    try {
      const { data, stat } = await this.zk.getData(recordPath);
      // No transaction has the first zxid of an epoch.
      const isRestored = BigInt.asUintN(32, BigInt(stat.mzxid)) === 0n;
      return { text: Buffer.from(data ?? []).toString(), version: stat.version, isRestored };
    } catch (error) {
      if (error instanceof NoNodeError) return { text: '', version: 0, isRestored: false };
      throw error;
    }
  }

  /**
   * Creates an empty record that only superusers can change. Returns the version of an empty one.
   */
  async #create(): Promise<number> {
    await this.zk.create(recordPath, null, { acl: readAcl }).catch((error: unknown) => {
      if (!(error instanceof NodeExistsError)) throw error;
    });
    const { text, version } = await this.#read();
    return text === '' ? version : 0;
  }
}

/** Others would read the settings without their secrets. @throws NoAuthError */
async function requireSuperuser(zk: ZooKeeper): Promise<void> {
  const identities = await zk.whoAmI().catch(async () => {
    // ZooKeeper before 3.7 lacks that request, and closes the connection. That can fail one more.
    await zk.sync('/zookeeper').catch(() => {});
    return [];
  });
  if (identities.some(({ scheme }) => scheme === 'super')) return;
  // With skipACL, every client has the rights of one. A write with a wrong version shows that.
  await zk.setData(recordPath, null, { version: 2 ** 31 - 1 }).catch((error: unknown) => {
    if (!(error instanceof BadVersionError || error instanceof NoNodeError)) throw error;
  });
}

/** Throws an error again; as a `NoAnswerError` if no member has granted a session. */
export function withoutAnswer(error: unknown): never {
  throw error instanceof ConnectionLossError ? new NoAnswerError(error.message) : error;
}

/** Says why the record cannot be used. */
export function unrecordedText(error: unknown): string {
  return error instanceof NoAuthError
    ? 'the ensemble does not know the superuser yet. Run meerkat set-up on all members'
    : reasonOf(error).replace(/\.$/, '');
}

/** Names the certificates in the text of a trust store. */
export function trustHash(pem: string): string {
  return createHash('sha256').update(certificatesIn(pem).join().replace(/\s/g, '')).digest('hex');
}
