import { noNode } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import { ScriptedClient, type ScriptedConnection } from '@meerkat/world';
import { replaceFiles } from '../../ensemble/data-files.ts';
import { ScriptedCluster } from '../../ensemble/scripted-cluster.ts';
import { acceptShownLoss, discardData } from '../../ensemble/shown-loss.ts';
import { type EnsembleMember, quorumPort } from '../../members/ensemble-member.ts';
import { memberLine } from '../../members/ensemble-settings.ts';
import { create, exists } from '../../model/operations.ts';
import { foreignFiles } from '../../testing/foreign-disk.ts';
import { topics, zxidText } from './packet-texts.ts';
import { Transcript } from './transcript.ts';

/** Runs the commands of one scenario on a cluster. The README of the scenarios lists them. */
export class ScenarioRun {
  readonly #cluster: ScriptedCluster;
  readonly #transcript: Transcript;
  readonly #clients = new Map<string, ScriptedClient<ScriptedConnection>>();
  /** The znodes that may exist: that of a foreign disk, and those that clients have asked for. */
  readonly #paths = ['/foreign'];
  /** The path of each read, by client and xid. */
  readonly #reads = new Map<string, string>();

  /** @param settings the arguments of the command `ensemble`, such as `voters=2` */
  constructor(settings: readonly string[]) {
    const pairs = settings.map((setting) => setting.split('=') as [string, string]);
    const given = Object.fromEntries(pairs.map(([key, value]) => [key, Number(value)]));
    for (const [key] of pairs) expect(settingNames.includes(key), key, settingNames.join(', '));
    const { oracle, linearizableReads, earlyCommits, ...rest } = given;
    this.#cluster = new ScriptedCluster({
      resetMs: 1,
      dbAutocreate: true,
      ...rest,
      ...(oracle !== undefined && { chosenId: oracle }),
      linearizableReads: linearizableReads === 1,
      earlyCommits: earlyCommits === 1,
    });
    this.#transcript = new Transcript(this.#cluster);
  }

  /** Runs a command, and returns its lines. */
  run(name: string, args: readonly string[]): string[] {
    if (name === 'wait') return this.#advance(Number(args[0]) * 1000, null);
    if (name === 'until') return this.#advance(untilMsMax, args.join(' '));
    if (name === 'status') return this.#cluster.members.map((each) => statusOf(each, this.#paths));
    if (name === 'why') return waitLinesOf(this.#member(args[0]));
    const command = this.#commands[name];
    expect(command !== undefined, name, 'a command');
    command(args);
    return this.#transcript.take();
  }

  /** The commands that take no time. */
  readonly #commands: Readonly<Record<string, (args: readonly string[]) => void>> = {
    show: (names) => {
      const shown = topics.filter((topic) => names.includes(topic));
      expect(shown.length === names.length || names[0] === 'roles', names.join(' '), topics.join());
      this.#transcript.show(shown);
    },
    start: (ids) => this.#each(ids, (member) => member.start()),
    crash: (ids) => this.#each(ids, (member) => member.crash('power')),
    pause: (ids) => this.#each(ids, (member) => member.pause(pauseMsMax)),
    resume: (ids) => this.#each(ids, (member) => member.resume()),
    wipe: (ids) => this.#each(ids, (member) => this.#cluster.wipe(member)),
    'foreign-disk': (ids) =>
      this.#each(ids, (member) => replaceFiles(member, foreignFiles(foreignEpoch - 1, 1, true))),
    list: ([list = '', , ...ids]) => {
      const lines = list.split('+').flatMap((part, i) => {
        const type = i === 0 ? 'participant' : 'observer';
        return part.split(',').map((id) => `server.${id}=${memberLine(Number(id), type)}`);
      });
      this.#each(ids, (member) => this.#cluster.giveLines(member, lines.join('\n')));
    },
    'close-quorum-port': ([id]) => {
      const { host } = this.#member(id);
      this.#cluster.fabric.obstacles = {
        onDial: (_from, to, port) => (to === host && port === quorumPort ? 'lost' : 'open'),
        onListen: () => null,
        passes: () => true,
      };
    },
    isolate: (ids) => this.#each(ids, (member) => this.#cluster.isolate(member)),
    block: ([from, , to]) => {
      this.#cluster.fabric.setBlocked(this.#member(from).host, this.#member(to).host, true);
    },
    heal: () => this.#cluster.fabric.heal(),
    'step-down': ([id, , successor]) => {
      const refusal = this.#member(id).replica?.member?.stepDown(Number(successor));
      expect(refusal === null, `the answer ${refusal}`, 'a handover');
    },
    'accept-loss': ([id, option]) => {
      const member = this.#member(id);
      if (option === '--discard') return discardData(member);
      this.#cluster.giveUp(member.lastProcessedZxid + 1);
      acceptShownLoss(this.#cluster, member);
    },
    oracle: ([id]) => {
      const { oracle } = this.#cluster.world;
      expect(oracle !== null, 'no oracle', 'the setting oracle');
      oracle.chosenId = Number(id);
    },
    'slow-disk': ([id, seconds]) => {
      this.#member(id).syncMs = Number(seconds) * 1000;
    },
    'slow-link': ([id, kilobytes]) => {
      const { fabric, members } = this.#cluster;
      fabric.throttle(
        [this.#member(id).host],
        members.map(({ host }) => host),
        Number(kilobytes),
      );
    },
    'create-large': ([name = '', path = '', kilobytes]) => {
      this.#paths.push(path);
      this.#client(name).send(...create(path, { data: new Uint8Array(Number(kilobytes) * 1000) }));
      this.#transcript.add(name, `sends create ${path} with ${kilobytes} KB`);
    },
    connect: ([name = '', , id, , seconds]) => {
      const client = new ScriptedClient(this.#cluster.server(this.#member(id)));
      client.sendHandshake({ timeOut: seconds ? Number(seconds) * 1000 : sessionTimeoutMs });
      this.#clients.set(name, client);
      this.#transcript.add(name, `connects to ${id}`);
    },
    create: ([name = '', ...paths]) => {
      const client = this.#client(name);
      this.#paths.push(...paths);
      for (const path of paths) client.send(...create(path));
      this.#transcript.add(name, `sends create ${paths.join(', ')}`);
    },
    exists: ([name = '', path = '']) => {
      const xid = this.#client(name).send(...exists(path));
      this.#reads.set(`${name} ${xid}`, path);
      this.#transcript.add(name, `sends exists ${path}`);
    },
  };

  #client(name: string): ScriptedClient<ScriptedConnection> {
    const client = this.#clients.get(name);
    expect(client !== undefined, name, 'a connected client');
    return client;
  }

  #member(id: string | undefined): EnsembleMember {
    return this.#cluster.member(Number(id));
  }

  #each(ids: readonly string[], action: (member: EnsembleMember) => void): void {
    for (const id of ids) action(this.#member(id));
  }

  /** @param text ends the wait after the first millisecond with a line that contains it */
  #advance(ms: number, text: string | null): string[] {
    const lines: string[] = [];
    for (let passedMs = 0; passedMs <= ms; passedMs++) {
      this.#cluster.advance(passedMs === 0 ? 0 : 1);
      this.#addReplies();
      const added = this.#transcript.take();
      lines.push(...added);
      if (text !== null && added.some((line) => line.replace(/ +/g, ' ').includes(text))) {
        return lines;
      }
    }
    expect(text === null, `only\n${lines.slice(0, 50).join('\n')}\n`, `a line with "${text}"`);
    return lines;
  }

  #addReplies(): void {
    for (const [name, client] of this.#clients) {
      for (const received of client.take()) {
        if (received.kind === 'handshake') this.#transcript.add(name, 'has a session');
        if (received.kind !== 'reply') continue;
        const { xid, err, body, zxid } = received.reply;
        const read = this.#reads.get(`${name} ${xid}`);
        let result = `error ${err}`;
        if (err === ErrorCode.ok) result = read ? `${read} exists` : `created ${body.readString()}`;
        this.#transcript.add(name, `is answered: ${result}, zxid ${zxidText(zxid)}`);
      }
      if (!client.isClosed) continue;
      this.#transcript.add(name, 'has lost its connection');
      this.#clients.delete(name);
    }
  }
}

function statusOf(member: EnsembleMember, paths: readonly string[]): string {
  const { id, role, replica } = member;
  if (replica === null) return `  ${id} is down`;
  const existing = paths.filter((path) => replica.state.tree.znodes.findString(path) !== noNode);
  const znodes = existing.join(' ') || 'no znodes';
  return `  ${id} is ${role}, with ${znodes}`;
}

/** Returns what a member says that it waits for, in lines that fit a page. */
function waitLinesOf({ replica }: EnsembleMember): string[] {
  const lines = replica?.member?.waitText?.match(/\S.{0,95}(?= |$)/g) ?? [];
  return lines.map((line) => `  ${line}`);
}

function expect(isSo: boolean, found: string, expected: string): asserts isSo {
  if (!isSo) throw new Error(`Cannot run the scenario: found ${found}, expected ${expected}`);
}

const settingNames = [
  'voters',
  'observers',
  'oracle',
  'electionHoldMs',
  'linearizableReads',
  'earlyCommits',
  'commitLogCount',
  'snapshotSizeFactor',
];
const untilMsMax = 30_000;
const pauseMsMax = 3_600_000;
/** The longest that members grant. The clients send no pings. */
const sessionTimeoutMs = 40_000;
const foreignEpoch = 7;
