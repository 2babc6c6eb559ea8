// The network of a trial: machines on a bridge, their firewalls, and a name server.
import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** @import { Command } from '../../tests/support/running-program.ts' */

const subnet = '10.77.0';
/** The address of the clients and the name server. */
const bridgeAddress = `${subnet}.254`;
/** Time for which an answer of the name server may be cached. */
export const nameLifeSeconds = 1;

/** @param {Command} command */
async function run([program, ...args]) {
  return (await promisify(execFile)(program, args)).stdout;
}

/** @param {string} words */
function ip(words) {
  return run(['ip', ...words.split(' ')]);
}

/** The machines of the members, and the bridge between them, at which the clients run. */
export class Network {
  /** @param {Machine[]} machines */
  constructor(machines) {
    this.machines = machines;
  }

  /** There is no route to any other network. */
  async create() {
    await ip('link set lo up');
    await ip('link add name lan up type bridge');
    await ip(`address add ${bridgeAddress}/24 dev lan`);
    await Promise.all(this.machines.map((machine) => machine.create()));
    // A packet that the sender's own firewall drops would be an error for its TCP, not a loss.
    await nft([
      'add table bridge faults',
      'add chain bridge faults wire',
      ...['input', 'forward', 'output'].flatMap((hook) => [
        `add chain bridge faults ${hook} { type filter hook ${hook} priority 0; }`,
        `add rule bridge faults ${hook} ether type ip jump wire`,
      ]),
    ]);
  }

  /**
   * Drops the packets between two groups, in both directions.
   * @param {Machine[]} some
   * @param {Machine[]} others
   */
  separate(some, others) {
    const [a, b] = [some, others].map(addressSetOf);
    return this.#drop([`ip saddr ${a} ip daddr ${b}`, `ip saddr ${b} ip daddr ${a}`]);
  }

  /**
   * Drops all packets of these machines, also those from and to clients.
   * @param {Machine[]} machines
   */
  cutOff(machines) {
    const addresses = addressSetOf(machines);
    return this.#drop([`ip saddr ${addresses}`, `ip daddr ${addresses}`]);
  }

  /** @param {number} percent */
  losePackets(percent) {
    return this.#drop([`meta random < ${Math.round((percent / 100) * 2 ** 32)}`]);
  }

  repair() {
    return nft(['flush chain bridge faults wire']);
  }

  /** @param {string[]} matches expressions of nft */
  #drop(matches) {
    return nft(matches.map((match) => `add rule bridge faults wire ${match} drop`));
  }
}

/** @param {string[]} commands take effect together */
async function nft(commands) {
  await run(['nft', commands.join('; ')]);
}

/** @param {Machine[]} machines */
function addressSetOf(machines) {
  return `{ ${machines.map(({ address }) => address).join()} }`;
}

/** @param {number} id */
export function addressOf(id) {
  return `${subnet}.${id}`;
}

/** @param {number} id */
export function hostNameOf(id) {
  return `member${id}.test`;
}

/** A network namespace on the bridge. */
export class Machine {
  /**
   * @param {number} id
   * @param {string} directory gets the file that holds the namespace
   */
  constructor(id, directory) {
    this.id = id;
    this.address = addressOf(id);
    this.namespace = join(directory, `network-${id}`);
    /** Executes a command on this machine. @type {Command} */
    this.launcher = ['nsenter', `--net=${this.namespace}`];
  }

  async create() {
    writeFileSync(this.namespace, '');
    await run(['unshare', `--net=${this.namespace}`, 'true']);
    const pair = `link add name to${this.id} up master lan type veth peer name eth0 netns`;
    await run(['ip', ...pair.split(' '), this.namespace]);
    const address = `address add ${this.address}/24 dev eth0`;
    for (const words of ['link set lo up', address, 'link set eth0 up']) {
      await run([...this.launcher, 'ip', ...words.split(' ')]);
    }
    await this.#nft([
      'add table ip faults',
      'add chain ip faults input { type filter hook input priority 0; }',
    ]);
  }

  /**
   * Silently drops arriving packets.
   * @param {string[]} matches expressions of nft
   */
  async drop(matches) {
    if (matches.length === 0) return;
    await this.#nft(matches.map((match) => `add rule ip faults input ${match} drop`));
  }

  /**
   * Limits the machine's link in one direction to 1 Mbit/s, with a queue of 300 ms.
   * @param {'in' | 'out'} direction
   */
  async slowLink(direction) {
    const filter = 'root tbf rate 1mbit burst 16k latency 300ms'.split(' ');
    // A queue delays only what its device sends.
    await (direction === 'in'
      ? run(['tc', 'qdisc', 'add', 'dev', `to${this.id}`, ...filter])
      : run([...this.launcher, 'tc', 'qdisc', 'add', 'dev', 'eth0', ...filter]));
  }

  /**
   * Leads the connections of other machines to another port.
   * @param {number} port
   * @param {number} newPort
   */
  async redirect(port, newPort) {
    await this.#nft([
      'add chain ip faults redirects { type nat hook prerouting priority -100; }',
      `add rule ip faults redirects iif eth0 tcp dport ${port} redirect to :${newPort}`,
    ]);
  }

  /**
   * Returns a match for `drop` for each connection with another machine that has had no packet.
   * @param {number} idleMs
   */
  async idleConnections(idleMs) {
    const text = await run([...this.launcher, 'ss', '-HOtin', 'state', 'established']);
    return text.split('\n').flatMap((line) => {
      // Java's sockets have addresses such as [::ffff:10.77.0.1]:3888.
      const [local, peer] = line.matchAll(/(\d+\.\d+\.\d+\.\d+)\]?:(\d+)/g);
      if (!local || !peer || [local[1], bridgeAddress].includes(peer[1])) return [];
      // A time of 0 is left out.
      const agesMs = ['lastsnd', 'lastrcv', 'lastack'].map((name) =>
        Number(new RegExp(`${name}:(\\d+)`).exec(line)?.[1] ?? 0),
      );
      if (Math.min(...agesMs) < idleMs) return [];
      return [`ip saddr ${peer[1]} tcp sport ${peer[2]} tcp dport ${local[2]}`];
    });
  }

  /** @param {string[]} commands */
  #nft(commands) {
    return run([...this.launcher, 'nft', commands.join('; ')]);
  }
}

/** Resolves the names of the machines for all processes of the trial. */
export class NameServer {
  /** Whether each query gets SERVFAIL. */
  isDown = false;
  #machines;

  /** @param {Machine[]} machines */
  constructor(machines) {
    this.#machines = machines;
  }

  /** @param {string} directory gets the files that replace those in /etc */
  async start(directory) {
    const files = {
      'resolv.conf': `nameserver ${bridgeAddress}\n`,
      'nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\n',
    };
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(directory, name), text);
      await run(['mount', '--bind', join(directory, name), `/etc/${name}`]);
    }
    // The C library would ask this daemon, which is outside of the namespace.
    if (existsSync('/run/nscd')) await run(['mount', '-t', 'tmpfs', 'none', '/run/nscd']);
    const socket = createSocket('udp4');
    socket.on('message', (query, { port, address }) => {
      socket.send(this.#replyTo(query), port, address);
    });
    await once(socket.bind(53, bridgeAddress), 'listening');
  }

  /** The format is that of RFC 1035, section 4.1. @param {Buffer} query */
  #replyTo(query) {
    const labels = [];
    let offset = 12;
    for (let length = query.readUInt8(offset++); length > 0; length = query.readUInt8(offset++)) {
      labels.push(query.toString('latin1', offset, offset + length));
      offset += length;
    }
    const name = labels.join('.');
    const machine = this.#machines.find(({ id }) => hostNameOf(id) === name);
    const reply = Buffer.from(query.subarray(0, offset + 4)).fill(0, 6, 12);
    const [recursiveReply, serverFailure, noSuchName] = [0x8180, 2, 3];
    const code = machine === undefined ? noSuchName : 0;
    reply.writeUInt16BE(recursiveReply | (this.isDown ? serverFailure : code), 2);
    const asksForIpv4 = query.readUInt16BE(offset) === 1;
    if (this.isDown || machine === undefined || !asksForIpv4) return reply;
    reply.writeUInt16BE(1, 6);
    // A pointer to the name in the question, type A, class IN, the time to live, and the length.
    const record = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, nameLifeSeconds, 0, 4];
    return Buffer.from([...reply, ...record, ...machine.address.split('.').map(Number)]);
  }
}
