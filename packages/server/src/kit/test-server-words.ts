import type { Clock, Disk, MemberRole, Replica, RoleDetail } from '@meerkat/engine';
import type { ServerConfig } from '../configuration/settings/server-config.ts';
import { BackupCounters } from '../four-letter-words/backup-counters.ts';
import { FourLetterWords } from '../four-letter-words/four-letter-words.ts';
import { ReplicaView } from '../four-letter-words/replica-view.ts';
import { defaultTraceMask, type ShownConnection } from '../four-letter-words/word-context.ts';
import { Phase } from '../listener/client-connection.ts';
import { silentLog } from '../logging/log.ts';

/** A TCP connection to a member of the test kit. */
interface KitConnection {
  readonly id: number;
  readonly address: string;
  readonly port: number;
  readonly unsentBytes: number;
}

/** One run of a member of the test kit. */
interface KitMember {
  readonly replica: Replica;
  readonly clock: Clock;
  readonly disk: Disk;
  readonly port: number;
  connections(): readonly KitConnection[];
}

/** Answers the four-letter words for a member of the test kit, with the code of a server. */
export class TestServerWords {
  readonly #view: ReplicaView;
  readonly #words: FourLetterWords;

  constructor(config: ServerConfig, member: KitMember) {
    const { replica, clock, disk, port } = member;
    this.#view = new ReplicaView(replica, clock, new BackupCounters());
    this.#view.isUp = true;
    this.#words = new FourLetterWords(
      {
        view: this.#view,
        config: { ...config, replica: replica.config },
        portOf: (kind) => (kind === 'client' ? port : null),
        connections: () => new Map(member.connections().map((one) => [one.id, shown(one)])),
        directoryBytes: (directory) =>
          disk
            .list(directory)
            .reduce((sum, name) => sum + disk.sizeBytes(`${directory}/${name}`), 0),
        // The kit has no TLS, threads or throttle, and refuses no connection.
        featureMetrics: () => [],
        securitySettings: () => [],
        listenerCounters: () => noRefusals,
        dropProbability: () => 0,
        traceMask: defaultTraceMask,
      },
      silentLog,
      replica.state,
    );
  }

  onRole(role: MemberRole, detail: RoleDetail): void {
    this.#view.member?.onRole(role, detail);
  }

  /** The length of the word with which four or more bytes begin, with its argument; 0 for none. */
  lengthOf(bytes: Buffer): number {
    const code = bytes.readInt32BE(0);
    return this.#words.isWord(code) ? 4 + this.#words.argumentBytes(code) : 0;
  }

  /** @param bytes a word with its argument */
  answer(bytes: Buffer, from: KitConnection): string {
    const argument = bytes.length > 4 ? bytes.readBigInt64BE(4) : 0n;
    const answer = this.#words.onWord(shown(from), bytes.readInt32BE(0), argument) ?? '';
    return typeof answer === 'string' ? answer : [...answer].join('');
  }
}

function shown({ id, address, port, unsentBytes }: KitConnection): ShownConnection {
  return { id, address, port, portKind: 'client', phase: Phase.client, stream: { unsentBytes } };
}

const noRefusals = {
  addressLimitReached: 0,
  totalLimitReached: 0,
  outOfDescriptors: 0,
  acceptErrors: 0,
  handshakeTimeouts: 0,
};
