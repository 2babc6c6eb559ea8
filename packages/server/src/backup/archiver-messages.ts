/**
 * The messages between a server and the process of its archiver. Fields may be added, but not
 * changed: after an upgrade of its files, a running server may start the archiver of a later
 * release.
 */
import { resolve } from 'node:path';
import type { LineOrigin } from '@meerkat/archive';
import { formatMember, type ReplicaConfig } from '@meerkat/engine';
import type { BackupConfig } from '../configuration/settings/backup-config.ts';
import type { ServerConfig } from '../configuration/settings/server-config.ts';

/** The answers of the server, by the question. */
export interface ServerAnswers {
  /** The archiver does not read zoo.cfg, which may have changed, and lacks the options `-D`. */
  readonly job: ArchiverJob;
  readonly srvr: string;
  readonly mntr: string;
  /** The stores of the other members that serve with the same leader. */
  readonly joinedStores: readonly JoinedStore[];
  /**
   * The earliest time that any member wants to stay restorable, by its own clock and
   * `backup.keep`; 0 for forever. Null unless a majority of the members has answered.
   */
  readonly keptSinceMs: number | null;
  /** See `Tree.dataBytes`. */
  readonly dataBytes: number;
}

/** A question, a line for the server's log, or the result of `hasFirstData`. */
export type ArchiverMessage =
  | { readonly id: number; readonly question: keyof ServerAnswers }
  | { readonly level: 'info' | 'warn'; readonly text: string }
  | { readonly hasBackup: boolean | string };

/** The answer to the question with the same id. */
export interface ServerMessage {
  readonly id: number;
  readonly answer: ServerAnswers[keyof ServerAnswers];
}

/** The settings of an archiver. */
export interface ArchiverJob extends BackupConfig {
  readonly store: string;
  /** The zoo.cfg, or else `dataDir`. */
  readonly place: string;
  readonly dataDir: string;
  readonly dataLogDir: string;
  readonly hasDigests: boolean;
  readonly ensemble: LineEnsemble;
  /** Whether the server has to know if the store has a backup, or else why that is unknown. */
  readonly hasFirstData?: boolean;
}

/** A store to which a member may write. */
export interface JoinedStore {
  readonly storeId: string;
  readonly store: string;
}

/** The facts about an ensemble with which a line begins. */
export type LineEnsemble = Pick<LineOrigin, 'ensembleName' | 'members'>;

/** Returns those facts of a configuration. */
export function lineEnsembleOf({ ensemble, access }: ReplicaConfig): LineEnsemble {
  const members = [...(ensemble?.members.members.values() ?? [])];
  return {
    ensembleName: access.ensembleNames?.[0] ?? null,
    members: members.map((member) => `server.${member.id}=${formatMember(member)}`),
  };
}

/** Returns the settings for the archiver of a server. */
export function jobOf({ backup, file, replica }: ServerConfig, store: string): ArchiverJob {
  return {
    ...backup,
    store,
    place: resolve(file ?? replica.dataDir),
    dataDir: resolve(replica.dataDir),
    dataLogDir: resolve(replica.dataLogDir),
    hasDigests: replica.digestEnabled,
    ensemble: lineEnsembleOf(replica),
  };
}
