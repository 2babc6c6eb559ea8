import { type Reconfiguration, ZooKeeper, ZooKeeperError } from '@meerkat/client/browser';
import {
  AsyncClientPorts,
  clientPort,
  type EnsembleMember,
  memberLine,
  superCredentials,
} from '@meerkat/simulator/browser';
import { SeededRandom } from '@meerkat/world';
import { leaderAmong } from '../recorder/recorder.ts';
import { limits } from '../recording/limits.ts';
import { type Ensemble, operatorHost } from './ensemble.ts';

/**
 * Adds and removes members as an administrator does: with a client that sends one `reconfig` at a
 * time. A change that the ensemble cannot commit is repeated until it can.
 */
export class Operator {
  readonly #ensemble: Ensemble;
  readonly #ports: AsyncClientPorts;
  /** The members that the ensemble will have after all changes. */
  readonly #wanted = new Map<EnsembleMember, MemberType>();
  /** Members that still have to join or leave, in order. */
  readonly #pending = new Set<EnsembleMember>();
  #isBusy = false;

  constructor(ensemble: Ensemble) {
    this.#ensemble = ensemble;
    this.#ports = new AsyncClientPorts(
      operatorHost,
      ensemble,
      new SeededRandom(ensemble.drawSeed()),
    );
    for (const member of ensemble.members)
      this.#wanted.set(member, member.isVoter ? 'participant' : 'observer');
  }

  /** Adds a member, unless the ensemble has `limits.membersMax`. */
  add(type: MemberType): void {
    const ensemble = this.#ensemble;
    if (ensemble.members.length >= limits.membersMax) return;
    let id = 1;
    while (ensemble.members.some((member) => member.id === id)) id++;
    const member = ensemble.newMember(id);
    // New members that knew each other could form a quorum of their own.
    const known = [...this.#wanted].filter(([other]) => !this.#pending.has(other));
    const lines = [...known.map((entry) => serverLine(...entry)), serverLine(member, type)];
    member.files.write(member.disk, lines.join('\n'));
    // A new voter may be needed for the quorum that adds it. An observer starts afterwards.
    if (type === 'participant') ensemble.start(member);
    this.#wanted.set(member, type);
    this.#request(member);
  }

  /** Removes a member, unless fewer than `limits.votersMin` voters would remain. */
  remove(member: EnsembleMember): void {
    const voters = [...this.#wanted].filter(
      ([other, type]) => other !== member && type === 'participant' && !this.#pending.has(other),
    );
    if (voters.length >= limits.votersMin && this.#wanted.delete(member)) this.#request(member);
  }

  #request(member: EnsembleMember): void {
    this.#pending.add(member);
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#work().catch((error: unknown) =>
      // Fails the command that runs the world.
      this.#ensemble.after(0, () => {
        throw error;
      }),
    );
  }

  async #work(): Promise<void> {
    while (this.#pending.size > 0) {
      await this.#sleep(pollMs);
      for (const member of this.#pending) await this.#attempt(member);
    }
    this.#isBusy = false;
  }

  async #attempt(member: EnsembleMember): Promise<void> {
    const leader = leaderAmong(this.#ensemble.members);
    const type = this.#wanted.get(member);
    if (leader === undefined || (type === 'participant' && !member.isServing)) return;
    const change =
      type === undefined ? { leaving: String(member.id) } : { joining: serverLine(member, type) };
    if (!(await this.#reconfigure(leader, change))) return this.#sleep(retryMs);
    // The member may have been removed while it joined.
    if (type === this.#wanted.get(member)) this.#pending.delete(member);
    if (type === undefined) this.#discard(member);
    if (type === 'observer') this.#ensemble.start(member);
  }

  async #reconfigure(leader: EnsembleMember, change: Reconfiguration): Promise<boolean> {
    const auth = [{ scheme: 'digest', auth: superCredentials }];
    const options = {
      auth,
      sessionTimeoutMs: 2 * retryMs,
      requestTimeoutMs: 2 * limits.delayMsMax,
    };
    const zk = new ZooKeeper(`${leader.host}:${clientPort}`, options, this.#ports);
    try {
      await zk.connected({ timeoutMs: 2 * retryMs });
      await zk.reconfig(change);
      return true;
    } catch (error) {
      if (error instanceof ZooKeeperError) return false;
      throw error;
    } finally {
      await zk.close();
    }
  }

  /** The next member with this id starts with normal links. */
  #discard(member: EnsembleMember): void {
    const ensemble = this.#ensemble;
    ensemble.crash(member, 'kill');
    ensemble.members.splice(ensemble.members.indexOf(member), 1);
    for (const direction of ensemble.fabric.impaired) {
      const [from, to = ''] = direction.split('>');
      if (from === member.host) ensemble.setLink(from, to, 0);
    }
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#ports.process.after(ms, resolve));
  }
}

type MemberType = 'participant' | 'observer';

function serverLine({ id }: EnsembleMember, type: MemberType): string {
  return `server.${id}=${memberLine(id, type)}`;
}

const pollMs = 50;
const retryMs = 1000;
