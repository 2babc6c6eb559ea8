import { existsSync, readdirSync, statSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { dirname, join } from 'node:path';
import {
  type ArchivedMember,
  ArchiveError,
  type LineOrigin,
  type MemberHistory,
  type MemberProgress,
} from '@meerkat/archive';
import type { BackupIdentity } from '@meerkat/archive/member-files';
import {
  historyDirectory,
  isWildcardHost,
  readChainFile,
  readHistoryId,
  versionDirectory,
} from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { fileLimits } from '@meerkat/protocol/node';
import { NodeDisk, type ServerConfig } from '@meerkat/server';
import { askWord, lineEnsembleOf, parseMntr, parseSrvr } from '@meerkat/server/members';
import { type HostAndPort, parseHosts } from '../../base/dial.ts';
import { readNamedText } from '../../base/read-text.ts';
import { findClientFile } from '../../lookup/client-file.ts';
import { dialOf } from '../../lookup/target.ts';
import { readConfigurationInForce } from '../../machine/configuration-in-force.ts';
import { dataFolders } from '../open-source.ts';

/** A server on this machine, known by its zoo.cfg or its data directory. */
export class LocalMember {
  readonly dataDir: string;
  readonly #folders: DataFolders;
  readonly #config: ServerConfig | null;
  readonly #place: string;

  /** @throws ArchiveError when the place is neither */
  constructor(place: string) {
    const folders = dataFolders(place);
    if (!folders.snapshots.endsWith(versionDirectory)) {
      throw new ArchiveError(
        `${place} has no folder ${versionDirectory}. Name the server's zoo.cfg or its dataDir.`,
      );
    }
    this.#place = place;
    this.dataDir = dirname(folders.snapshots);
    this.#folders = folders;
    this.#config = statSync(place).isFile() ? readConfigurationInForce(place).config : null;
  }

  /** The ids of the ensemble; null for a standalone server or a data directory. */
  get ids(): { readonly own: number; readonly others: readonly number[] } | null {
    const ensemble = this.#config?.replica.ensemble;
    if (!ensemble) return null;
    const own = ensemble.myId;
    return { own, others: [...ensemble.members.members.keys()].filter((id) => id !== own) };
  }

  /** The values of `backup.store` and `backup.keyFile`; null unless zoo.cfg names a store. */
  get configured(): { readonly store: string; readonly keyFile?: string } | null {
    const { store = null, keyFile = null } = this.#config?.backup ?? {};
    return store === null ? null : { store, ...(keyFile !== null && { keyFile }) };
  }

  /** Describes a line that begins now. */
  origin(reason: LineOrigin['reason']): LineOrigin {
    const ensemble = this.#config && lineEnsembleOf(this.#config.replica);
    return {
      reason,
      name: null,
      ensembleName: null,
      members: [],
      ...ensemble,
      createdMs: Date.now(),
    };
  }

  /** Returns the member for a comparison of its files. The server need not be running. */
  stopped(): ArchivedMember {
    return archivedMember(this.#folders, 'the server', () =>
      Promise.reject(new Error('it is stopped')),
    );
  }

  /** Reads the history id in its files. */
  history(): MemberHistory {
    return readHistoryId(new NodeDisk(), this.#folders.snapshots);
  }

  /** Returns the member for an archiver. */
  archived({ server, clientConfiguration: named }: Connection): ArchivedMember {
    const clientConfiguration = named ?? findClientFile(process.env, this.#place) ?? null;
    const addresses =
      server === null ? [this.#address(clientConfiguration !== null)] : parseHosts(server);
    const [address] = addresses;
    if (address === undefined || addresses.length > 1) {
      throw new ArchiveError(`Cannot archive: --server is ${server}, expected only this member`);
    }
    return archivedMember(this.#folders, `${address.host}:${address.port}`, async () => {
      // The certificates are read each time, since they may have been renewed.
      const dial = await dialOf(clientConfiguration ?? undefined);
      return (word) => askWord(dial(address), word);
    });
  }

  #address(hasTls: boolean): HostAndPort {
    if (this.#config === null) return { host: 'localhost', port: 2181 };
    const { listener, replica } = this.#config;
    const { host, port } = (hasTls ? listener.secure : null) ?? listener;
    if (port === null) {
      throw new ArchiveError(
        'The server has only a port with TLS. Name a certificate with --client-configuration.',
      );
    }
    if (host !== null && !isWildcardHost(host)) return { host, port };
    // The server's certificate has the name under which the other members know it.
    const own = replica.ensemble?.members.members.get(replica.ensemble.myId)?.addresses[0];
    return { host: (hasTls ? own?.host : undefined) ?? 'localhost', port };
  }
}

/** Lets the member go before this process when the processors are busy. */
export function lowerPriority(): void {
  const priority = Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL);
  // On Linux each thread has its own priority, and those that compress exist already.
  const threads = '/proc/self/task';
  for (const id of existsSync(threads) ? readdirSync(threads).map(Number) : [0]) {
    try {
      setPriority(id, priority);
    } catch {
      // The thread has ended, or a sandbox forbids the call. A backup works at any priority.
    }
  }
}

type Connection = Pick<BackupIdentity, 'server' | 'clientConfiguration'>;

type DataFolders = ReturnType<typeof dataFolders>;

/** Returns a function that sends a word to the member. */
type Connect = () => Promise<(word: 'srvr' | 'mntr') => Promise<string>>;

/**
 * Returns a member with its files in the given folders.
 *
 * @param name for messages
 */
export function archivedMember(
  folders: DataFolders,
  name: string,
  connect: Connect,
): ArchivedMember {
  const myid = join(dirname(folders.snapshots), 'myid');
  return {
    id:
      /\d+/.exec(existsSync(myid) ? readNamedText(myid, fileLimits.valueBytesMax) : '')?.[0] ?? '0',
    disk: new NodeDisk(),
    folders: { ...folders, history: join(dirname(folders.logs), historyDirectory) },
    ask: () => askProgress(name, connect, folders),
  };
}

async function askProgress(
  name: string,
  connect: Connect,
  { snapshots, logs }: DataFolders,
): Promise<MemberProgress> {
  try {
    const ask = await connect();
    const { state, zxid, version } = parseSrvr(await ask('srvr'));
    if (state === 'looking' || state === 'read-only') throw new Error('it has no leader');
    if (zxid === null) throw new Error('it does not answer srvr');
    const isMeerkat = /meerkat/i.test(version ?? '');
    // Only Meerkat has this figure, and only if its whitelist has mntr.
    const hasFigure = state !== 'standalone' && isMeerkat;
    const figures = parseMntr(hasFigure ? await ask('mntr') : '');
    const unbrokenFrom = figures.get('log_unbroken_from') ?? null;
    const epoch = figures.get('current_epoch');
    const progress = { isLeader: state === 'leader', zxid: asZxid(zxid), epoch, unbrokenFrom };
    // Java maintains neither an id nor a chain that is left in its files.
    if (!isMeerkat) return progress;
    const disk = new NodeDisk();
    const chain = readChainFile(disk, logs)?.chain ?? undefined;
    return { ...progress, history: readHistoryId(disk, snapshots), chain };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new ArchiveError(
      `Cannot ask ${name} for its last committed transaction: ` +
        `${message || code}. Check that the member serves clients there.`,
    );
  }
}
