import { spawnSync } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import {
  clients,
  type MemberAddress,
  type MembersNetwork,
  unusedPlace,
  type WayState,
} from './members-network.ts';

/** The prefix of all names that a run creates on the machine, before the process id. */
export const namePrefix = 'mkchaos';
/** The prefix of link names, which have at most 15 characters. */
export const linkPrefix = 'mkc';
const clientPort = 2181;
const quorumPort = 2888;
const electionPort = 3888;
/** An unused hardware address: packets to it are lost. */
const unusedHardware = '02:6d:6b:ff:ff:ff';
/** Delay and loss with netem; a low bandwidth with a long queue on kernels without it. */
const slownesses = [
  { words: ['netem', 'delay', '80ms', '60ms', 'loss', '2%'], what: 'netem, 80 ms and 2 % lost' },
  { words: ['tbf', 'rate', '200kbit', 'burst', '4kb', 'latency', '2s'], what: 'tbf, 200 kbit/s' },
];

/**
 * A network namespace for each member, linked to one bridge, to which the clients are connected
 * too. To block one direction, the sender gets a wrong hardware address for the receiver. This
 * drops the packets of existing and new connections, and neither side is informed.
 */
export class NamespaceNetwork implements MembersNetwork {
  readonly description = 'a network namespace for each member';
  readonly hasClientWays = true;
  readonly slowness: string | null;
  readonly hasBandwidths = hasQueue(bucketOf(1000));
  readonly #ids: readonly number[];
  /** The namespaces of all members. */
  readonly #places: readonly number[];
  readonly #slowWords: readonly string[];
  readonly #shaped: { readonly inside: readonly string[]; readonly device: string }[] = [];
  readonly #subnet: string;
  readonly #onExit = (): void => this.#takeAway();
  #isUp = true;

  /** @returns why the machine does not allow it, or the network */
  static open(ids: readonly number[]): NamespaceNetwork | string {
    if (process.platform !== 'linux') return `this is ${process.platform}`;
    if (process.getuid?.() !== 0) return 'only root may make network namespaces';
    if (spawnSync('ip', ['-V']).status !== 0) return 'there is no ip command';
    const network = new NamespaceNetwork(ids);
    const reason = network.#setUp();
    if (reason === null) return network;
    network.close();
    return reason;
  }

  private constructor(ids: readonly number[]) {
    this.#ids = ids;
    this.#places = [...ids, unusedPlace];
    this.#subnet = freeSubnet();
    const slowness = slownesses.find(({ words }) => hasQueue(words));
    this.slowness = slowness?.what ?? null;
    this.#slowWords = slowness?.words ?? [];
    process.once('exit', this.#onExit);
  }

  addressOf(id: number): MemberAddress {
    return {
      host: this.#hostOf(id),
      launcher: ['ip', 'netns', 'exec', namespaceOf(id)],
      clientPort,
      servers: this.#ids.map((other) => {
        return `server.${other}=${this.#hostOf(other)}:${quorumPort}:${electionPort}:participant`;
      }),
    };
  }

  /** Blocks or unblocks packets from each `from` to its `to`. */
  setWays(ways: readonly (readonly [from: number, to: number])[], state: WayState): void {
    // Connections are reset before the network is blocked, so that the other side is informed.
    if (state === 'cut') for (const [from, to] of ways) this.#endConnections(from, to);
    for (const from of [clients, ...this.#places]) {
      const lines = ways
        .filter((way) => way[0] === from && way[1] !== from)
        .map(([, to]) => this.#neighbour(from, to, state === 'open'));
      if (lines.length > 0) batch(from, lines);
    }
  }

  slow(id: number): void {
    if (this.#slowWords.length > 0) this.#shape(id, 'from', this.#slowWords);
  }

  limit(id: number, direction: 'from' | 'to', kbits: number): void {
    this.#shape(id, direction, bucketOf(kbits));
  }

  heal(): void {
    for (const { inside, device } of this.#shaped.splice(0)) {
      run('tc', [...inside, 'qdisc', 'del', 'dev', device, 'root']);
    }
    const all = [clients, ...this.#places];
    for (const from of all) {
      const others = all.filter((id) => id !== from);
      batch(
        from,
        others.map((to) => this.#neighbour(from, to, true)),
      );
    }
  }

  close(): void {
    process.removeListener('exit', this.#onExit);
    this.#takeAway();
  }

  /** @returns what failed, null when everything is there */
  #setUp(): string | null {
    const bridge = bridgeName();
    const steps: string[][] = [
      ['link', 'add', bridge, 'address', hardwareOf(clients), 'type', 'bridge'],
      ['address', 'add', `${this.#hostOf(clients)}/24`, 'dev', bridge],
      ['link', 'set', bridge, 'up'],
    ];
    for (const id of this.#places) {
      const [namespace, link] = [namespaceOf(id), linkOf(id)];
      const inside = ['-n', namespace];
      steps.push(
        ['netns', 'add', namespace],
        ['link', 'add', link, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', namespace],
        ['link', 'set', link, 'master', bridge],
        ['link', 'set', link, 'up'],
        [...inside, 'link', 'set', 'lo', 'up'],
        [...inside, 'link', 'set', 'eth0', 'address', hardwareOf(id)],
        [...inside, 'address', 'add', `${this.#hostOf(id)}/24`, 'dev', 'eth0'],
        [...inside, 'link', 'set', 'eth0', 'up'],
      );
    }
    for (const step of steps) {
      const reason = run('ip', step);
      if (reason !== null) return `"ip ${step.join(' ')}" says: ${reason}`;
    }
    this.heal();
    return null;
  }

  /** A queue delays only the packets that leave, so those to a member wait at the bridge. */
  #shape(id: number, direction: 'from' | 'to', words: readonly string[]): void {
    const [inside, device] =
      direction === 'from' ? [['-n', namespaceOf(id)], 'eth0'] : [[], linkOf(id)];
    const reason = run('tc', [...inside, 'qdisc', 'replace', 'dev', device, 'root', ...words]);
    if (reason !== null) throw new Error(`Cannot slow down member ${id}: ${reason}`);
    this.#shaped.push({ inside, device });
  }

  #neighbour(from: number, to: number, isRight: boolean): string {
    const device = from === clients ? bridgeName() : 'eth0';
    const hardware = isRight ? hardwareOf(to) : unusedHardware;
    return `neighbour replace ${this.#hostOf(to)} lladdr ${hardware} dev ${device} nud permanent`;
  }

  /** Resets existing connections. Without `ss` or kernel support they only become silent. */
  #endConnections(from: number, to: number): void {
    const killing = ['-K', '-t', 'dst', this.#hostOf(to)];
    if (from === clients) run('ss', killing);
    else run('ip', ['netns', 'exec', namespaceOf(from), 'ss', ...killing]);
  }

  #hostOf(id: number): string {
    return `${this.#subnet}.${id === clients ? 254 : id}`;
  }

  #takeAway(): void {
    if (!this.#isUp) return;
    this.#isUp = false;
    for (const id of this.#places) {
      // The kernel removes the link with the namespace, but not immediately.
      run('ip', ['link', 'del', linkOf(id)]);
      run('ip', ['netns', 'del', namespaceOf(id)]);
    }
    run('ip', ['link', 'del', bridgeName()]);
  }
}

/** The namespace of a member of a run. */
function namespaceOf(id: number): string {
  return `${namePrefix}-${process.pid}-${id}`;
}

function bridgeName(): string {
  return `${namePrefix}${process.pid}`;
}

/** The bridge's end of a member's link. */
function linkOf(id: number): string {
  return `${linkPrefix}${process.pid}-${id}`;
}

function hardwareOf(id: number): string {
  return `02:6d:6b:00:00:${(id === clients ? 254 : id).toString(16).padStart(2, '0')}`;
}

/** A token bucket with a short queue, so that the backlog stays in the member that sends. */
function bucketOf(kbits: number): string[] {
  return ['tbf', 'rate', `${kbits}kbit`, 'burst', '8kb', 'latency', '200ms'];
}

/** Whether the kernel supports a queueing discipline, tested on an unused link. */
function hasQueue(words: readonly string[]): boolean {
  const namespace = `${namePrefix}-${process.pid}-try`;
  if (run('ip', ['netns', 'add', namespace]) !== null) return false;
  const reason = run('tc', ['-n', namespace, 'qdisc', 'add', 'dev', 'lo', 'root', ...words]);
  run('ip', ['netns', 'del', namespace]);
  return reason === null;
}

function batch(from: number, lines: readonly string[]): void {
  const inside = from === clients ? [] : ['-n', namespaceOf(from)];
  const args = [...inside, '-batch', '-'];
  const { status, stderr } = spawnSync('ip', args, { input: lines.join('\n'), encoding: 'utf8' });
  if (status !== 0) throw new Error(`Cannot change the network: ${stderr.trim()}`);
}

/** @returns what it says when it fails, otherwise null */
function run(command: string, args: readonly string[]): string | null {
  const { status, stderr, error } = spawnSync(command, args, { encoding: 'utf8' });
  if (status === 0) return null;
  return error?.message ?? stderr.trim();
}

/** Begins at the id of the process, so that two tests that start together choose differently. */
function freeSubnet(): string {
  const used = Object.values(networkInterfaces()).flat();
  for (let offset = 0; offset < 256; offset++) {
    const subnet = `10.213.${(process.pid + offset) % 256}`;
    if (!used.some((each) => each?.address.startsWith(`${subnet}.`))) return subnet;
  }
  throw new Error('Cannot create a network: all of 10.213.0.0/16 is in use');
}
