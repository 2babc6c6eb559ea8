import type { Client, EndedSession } from '@meerkat/api';
import type { InquiryResult } from '../../members/inquiry.ts';

/** The messages that the main thread sends by itself, with their payloads. */
export interface Notices {
  /** Checks that the thread reads its notices. */
  ping: null;
  /** The host names in the current configuration of the ensemble. */
  memberHosts: readonly string[];
  /** See `BlockedCertificates`. */
  blockedCertificates: readonly string[];
  /** The files of the TLS keys with a prefix have changed, and are valid. */
  tlsReloaded: { readonly prefix: string; readonly files: 'certificates' | 'revocation lists' };
  /** The record needs `migrateRecord`. Repeated with each heartbeat. */
  formerRecord: null;
  /** The permit with this version needs `endPermit`. Repeated with each heartbeat. */
  usedPermit: number;
  /** The server stops. */
  close: null;
  /** Bytes for a client connection of the admin thread. Null is the end of the connection. */
  connectionBytes: { readonly id: number; readonly bytes: Uint8Array | null };
  /** A question of another member, for `answerMember`. */
  memberQuestion: { readonly ticket: number; readonly question: string };
  /** The result of `askMember`. */
  memberAnswer: { readonly ticket: number; readonly result: InquiryResult };
  sessionEvents: {
    /** New connections, and connections with a new identity. */
    readonly clients: readonly SessionClient[];
    /** Oldest first. */
    readonly ended: readonly SessionEnd[];
  };
}

/** A line of `sessions.log`. */
export interface SessionClient extends Client {
  readonly id: string;
  readonly timeMs: number;
}

/** The record of a session's end. */
export interface SessionEnd extends Omit<EndedSession, 'explanation' | 'deleted'> {
  readonly ephemerals: number;
  /** The first of them, without regard to ACLs. */
  readonly paths: readonly string[];
  /** From the leader: the learner that had the session last, if that is certain. */
  readonly ownerId?: string;
}
