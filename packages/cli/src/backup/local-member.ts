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
import {
  formatMember,
  historyDirectory,
  isWildcardHost,
  readHistoryId,
  versionDirectory,
} from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { fileLimits, readText } from '@meerkat/protocol/node';
import { NodeDisk, readConfigurationFile, type ServerConfig } from '@meerkat/server';
import { askWord, parseMntr, parseSrvr } from '@meerkat/server/members';
import { findClientFile } from '../connection/client-file.ts';
import { dialOf, type HostAndPort, parseHosts } from '../connection/dial.ts';
import { dataFolders } from '../source/open-source.ts';
import type { BackupIdentity } from './member-files.ts';

/** A server on this machine, known by its zoo.cfg or its data directory. */
export class LocalMember {
  readonly dataDir: string;
  readonly #folders: ArchivedMember['folders'];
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
    this.#folders = { ...folders, history: join(dirname(folders.logs), historyDirectory) };
    this.#config = statSync(place).isFile()
      ? readConfigurationFile(place, process.env).config
      : null;
  }

  /** The ids of the ensemble; null for a standalone server or a data directory. */
  get ids(): { readonly own: number; readonly others: readonly number[] } | null {
    const ensemble = this.#config?.replica.ensemble;
    if (!ensemble) return null;
    const own = ensemble.myId;
    return { own, others: [...ensemble.members.members.keys()].filter((id) => id !== own) };
  }

  /** Describes a line that begins now. */
  origin(reason: LineOrigin['reason']): LineOrigin {
    const { ensemble, access } = this.#config?.replica ?? {};
    const members = [...(ensemble?.members.members.values() ?? [])];
    return {
      reason,
      name: null,
      ensembleName: access?.ensembleNames?.[0] ?? null,
      members: members.map((member) => `server.${member.id}=${formatMember(member)}`),
      createdMs: Date.now(),
    };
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
    const myid = join(this.dataDir, 'myid');
    return {
      id: /\d+/.exec(existsSync(myid) ? readText(myid, fileLimits.valueBytesMax) : '')?.[0] ?? '0',
      disk: new NodeDisk(),
      folders: this.#folders,
      ask: () => askProgress(address, clientConfiguration, () => this.history()),
    };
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

async function askProgress(
  address: HostAndPort,
  clientConfiguration: string | null,
  readHistory: () => MemberHistory,
): Promise<MemberProgress> {
  try {
    // The certificates are read each time, since they may have been renewed.
    const dial = await dialOf(clientConfiguration ?? undefined);
    const { state, zxid, version } = parseSrvr(await askWord(dial(address), 'srvr'));
    if (state === 'looking' || state === 'read-only') throw new Error('it has no leader');
    if (zxid === null) throw new Error('it does not answer srvr');
    const isMeerkat = /meerkat/i.test(version ?? '');
    // Only Meerkat has this figure, and only if its whitelist has mntr.
    const hasFigure = state !== 'standalone' && isMeerkat;
    const figures = parseMntr(hasFigure ? await askWord(dial(address), 'mntr') : '');
    const unbrokenFrom = figures.get('log_unbroken_from') ?? null;
    const progress = { isLeader: state === 'leader', zxid: asZxid(zxid), unbrokenFrom };
    // Java does not maintain an id that is left in its files.
    return isMeerkat ? { ...progress, history: readHistory() } : progress;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new ArchiveError(
      `Cannot ask ${address.host}:${address.port} for its last committed transaction: ` +
        `${message || code}. Check that the member serves clients there.`,
    );
  }
}
