import assert from 'node:assert/strict';
import {
  defaultReplicaConfig,
  formatRules,
  type Rule,
  rulesPath,
  rulesRoot,
} from '@meerkat/engine';
import { type Acl, ErrorCode, OpCode, openAclUnsafe, Perms, Secret } from '@meerkat/protocol';
import { pick, type Reply, ScriptedClient, SeededRandom, textOf } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { KeeperWorkload } from '../clients/keeper-workload.ts';
import { describeReply, sessionName } from '../model/describe-reply.ts';
import type { ModelAnswer, ModelRead } from '../model/model-reads.ts';
import { ModelConfinement } from '../model/model-rules.ts';
import {
  applyWrite,
  isOfKeeper,
  type ModelCaller,
  type ModelWrite,
  newTree,
  refusedAnswer,
} from '../model/model-tree.ts';
import { ModelWatches } from '../model/model-watches.ts';
import { acl, auth } from '../model/operations.ts';
import { credentials, digestId, drawRequest, encodeRequest } from '../model/random-requests.ts';

interface User {
  readonly address: string;
  /** The names by which rules apply to it. */
  readonly names: readonly string[];
  client: ScriptedClient;
  caller: ModelCaller;
  watches: ModelWatches;
  speaksKeeper: boolean;
  awaitsHiddenZnode: boolean;
}

/**
 * Runs random requests under rules that a superuser keeps changing, across restarts. Each reply and
 * event must match the model, and so must the connections that are closed.
 */
export class RulesRun {
  /** How often a rule made a difference. */
  readonly counts = {
    refusedWrites: 0,
    refusedReads: 0,
    withheldEvents: 0,
    blocks: 0,
    hiddenWatches: 0,
    reservedWrites: 0,
    privateDeletions: 0,
  };
  readonly #random: SeededRandom;
  readonly #server: InProcessServer;
  readonly #keeper: KeeperWorkload;
  readonly #users: User[] = [];
  /** Whether the server isolates users, as in an ensemble of `meerkat init`. */
  readonly #isolatesUsers: boolean;
  #tree = newTree();
  #rules: readonly Rule[] = [];

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.#keeper = new KeeperWorkload(this.#random, true);
    this.#isolatesUsers = seed % 2 === 1;
    const { access, digestAuth, container } = defaultReplicaConfig;
    this.#server = new InProcessServer({
      seed,
      config: {
        access: { ...access, x509Enabled: true, isolatesUsers: this.#isolatesUsers },
        digestAuth: { ...digestAuth, superDigest: new Secret(digestId) },
        container: { ...container, checkIntervalMs: 1e9 },
        extendedTypesEnabled: true,
        keeperExtensions: true,
        watchReplay: false,
      },
    }).start();
  }

  run(steps: number): void {
    const random = this.#random;
    // The rules for its address must not apply to the superuser.
    const superuser = this.#add('10.0.0.9', []);
    superuser.client.call(...auth('digest', credentials), -4);
    superuser.caller = { ...superuser.caller, digestId, isSuperuser: true };
    this.#add('10.0.0.1', ['ip:10.0.0.1', 'ip:10.0.0.0/24', 'x509:CN=ann']);
    this.#add('10.0.0.2', ['ip:10.0.0.2', 'ip:10.0.0.0/24']);
    this.#add('10.0.1.1', ['ip:10.0.1.1', 'x509:CN=bob']);
    this.#write(superuser, { kind: 'setAcl', path: '/', acl: openAclUnsafe, version: -1 });
    this.#write(superuser, creation(rulesRoot, null));
    this.#write(superuser, creation(rulesPath, textOf(formatRules([]))));
    for (let step = 0; step < steps; step++) {
      const choice = random.below(100);
      if (choice < 3) this.#changeRules(superuser);
      else if (choice < 4 && !this.#rules.some(({ kind }) => kind === 'block')) this.#restart();
      else if (choice >= 97) this.#contendForZnode();
      else this.#request(pick(random, this.#users), choice < 25);
    }
  }

  #add(address: string, names: readonly string[]): User {
    const client = this.#connect({ address, names }, null);
    const { sessionIdHi = 0, sessionIdLo = 0 } = client.session ?? {};
    client.take();
    const caller = {
      session: sessionName(sessionIdHi, sessionIdLo),
      digestId: '',
      subject: subjectAmong(names),
      isIsolated: this.#isolatesUsers,
    };
    const user = {
      address,
      names,
      client,
      caller,
      watches: new ModelWatches(),
      speaksKeeper: false,
      awaitsHiddenZnode: false,
    };
    this.#users.push(user);
    return user;
  }

  #connect(
    { address, names }: Pick<User, 'address' | 'names'>,
    session: ScriptedClient['session'],
  ): ScriptedClient {
    const id = subjectAmong(names);
    const identities = id === undefined ? [] : [{ scheme: 'x509', id }];
    const server = this.#server;
    const withCertificate = {
      connect: () => server.network.connect(address, identities),
      settle: () => server.settle(),
      advance: (ms: number) => server.advance(ms),
    };
    return ScriptedClient.open(withCertificate, { session, timeOut: 40_000 });
  }

  #resume(user: User): void {
    user.client = this.#connect(user, user.client.session);
    Object.assign(user, {
      watches: new ModelWatches(),
      speaksKeeper: false,
      awaitsHiddenZnode: false,
    });
    if (user.caller.isSuperuser) user.client.call(...auth('digest', credentials), -4);
    user.client.take();
  }

  #restart(): void {
    this.#server.kill();
    this.#server.start();
    for (const user of this.#users) this.#resume(user);
  }

  #changeRules(superuser: User): void {
    const drawn = Array.from({ length: this.#random.below(5) }, () => drawRule(this.#random));
    // A client has one rule of each kind.
    const rules = [...new Map(drawn.map((rule) => [rule.kind + rule.client, rule])).values()];
    const data = textOf(formatRules(rules));
    const blocked = this.#users.filter((user) => this.#isBlocked(user));
    // The events of this write are sent under the earlier rules.
    this.#write(superuser, { kind: 'setData', path: rulesPath, data, version: -1 });
    const before = this.#users.map((user) => [user, this.#confinementOf(user)] as const);
    this.#rules = rules;
    for (const [user, confinement] of before) {
      if (this.#isBlocked(user)) this.counts.blocks++;
      else if (blocked.includes(user)) this.#resume(user);
      else if (missesEvents(user, confinement, this.#confinementOf(user))) {
        assert.ok(user.client.isClosed, `${user.address} has to set its watches again`);
        this.counts.hiddenWatches++;
        this.#resume(user);
      }
      assert.equal(user.client.isClosed, this.#isBlocked(user), `connection of ${user.address}`);
    }
  }

  #request(user: User, isBurst: boolean): void {
    if (user.client.isClosed) return;
    const { lastProcessedZxid } = this.#server.replica.state;
    const requests = isBurst
      ? this.#keeper.drawBurst(this.#tree)
      : [drawRequest(this.#random, lastProcessedZxid)];
    for (const request of requests) {
      if (isWrite(request)) this.#write(user, request);
      else if (request.kind !== 'malformed') this.#read(user, request);
    }
  }

  /** One user creates a znode with an ACL for itself and one for all. Another one deletes it. */
  #contendForZnode(): void {
    const random = this.#random;
    const [creator, other] = [pick(random, this.#users), pick(random, this.#users)];
    if (creator.client.isClosed || other.client.isClosed) return;
    const path = pick(random, ['/private', '/a/private']);
    const entries = [
      ...acl('auth', '', pick(random, [Perms.read, Perms.all])),
      ...acl('world', 'anyone', pick(random, [0, Perms.read, Perms.write])),
    ];
    this.#write(creator, creation(path, null, entries));
    for (const user of [other, creator]) this.#write(user, { kind: 'delete', path, version: -1 });
  }

  #read(user: User, read: ModelRead): void {
    const { caller, watches, client, speaksKeeper } = user;
    const expected = this.#confinementOf(user).answer(
      this.#tree,
      read,
      caller,
      watches,
      speaksKeeper,
    );
    assertAnswer(read, client.call(...encodeRequest(read)), expected);
    assert.deepEqual(eventsOf(client), expected.events ?? []);
    if (read.kind === 'keeperFlags') user.speaksKeeper = true;
    if (read.kind === 'setWatches') {
      user.awaitsHiddenZnode ||= read.exist.some(
        (path) => !this.#confinementOf(user).mayGet(`1 ${path}`),
      );
    }
    const isHidden = 'path' in read && !this.#confinementOf(user).mayGet(`1 ${read.path}`);
    if (isHidden && expected.err === ErrorCode.noAuth) this.counts.refusedReads++;
  }

  #write(user: User, write: ModelWrite): void {
    // The model needs the time of a write, so it must not wait for a limit.
    while (this.#server.replica.intake.fairService.overQuotaCount > 0) this.#server.advance(1);
    const timeMs = this.#server.clock.wallMs();
    const reply = user.client.call(...encodeRequest(write));
    if (!this.#confinementOf(user).mayWrite(write)) {
      this.counts.refusedWrites++;
      if (this.#rulesOf(user).length === 0) this.counts.reservedWrites++;
      assertAnswer(write, reply, refusedAnswer(write, ErrorCode.noAuth));
      return;
    }
    const { err, body, tree, changes } = applyWrite(
      this.#tree,
      write,
      user.caller,
      reply.zxid,
      timeMs,
    );
    assertAnswer(write, reply, { err, body });
    if (write.kind === 'delete' && err === ErrorCode.noAuth) {
      const inZooKeeper = applyWrite(
        this.#tree,
        write,
        { ...user.caller, isIsolated: false },
        0,
        0,
      );
      if (inZooKeeper.err !== err) this.counts.privateDeletions++;
    }
    this.#tree = tree;
    for (const each of this.#users.filter((other) => !this.#isBlocked(other))) {
      const knowsChildOf = (path: string): boolean => this.#confinementOf(each).knowsChildOf(path);
      const caller = { ...each.caller, knowsChildOf };
      const fired = changes.flatMap((change) => each.watches.fire(change, caller));
      const expected = fired.filter((event) => this.#confinementOf(each).mayGet(event));
      this.counts.withheldEvents += fired.length - expected.length;
      assert.deepEqual(eventsOf(each.client), expected, `the events of ${each.address}`);
    }
  }

  #rulesOf({ names }: User): Rule[] {
    return this.#rules.filter(({ client }) => names.includes(client));
  }

  #isBlocked(user: User): boolean {
    return this.#rulesOf(user).some(({ kind }) => kind === 'block');
  }

  #confinementOf(user: User): ModelConfinement {
    const confining = (rules: readonly Rule[]) => rules.filter((rule) => rule.kind === 'confine');
    const isExcluded = this.#isolatesUsers && user.caller.isSuperuser !== true;
    return new ModelConfinement(
      confining(this.#rulesOf(user)),
      isExcluded ? confining(this.#rules) : [],
    );
  }
}

function subjectAmong(names: readonly string[]): string | undefined {
  return names.find((name) => name.startsWith('x509:'))?.slice('x509:'.length);
}

function missesEvents(user: User, before: ModelConfinement, after: ModelConfinement): boolean {
  const isChanged = (path: string): boolean =>
    [`1 ${path}`, `3 ${path}`].some((event) => before.mayGet(event) !== after.mayGet(event));
  return (
    before.readable !== after.readable &&
    (user.awaitsHiddenZnode || user.watches.paths.some(isChanged))
  );
}

function drawRule(random: SeededRandom): Rule {
  const client = random.percent(50)
    ? `ip:${pick(random, ['10.0.0.1', '10.0.0.2', '10.0.0.0/24', '10.0.1.1'])}`
    : `x509:CN=${pick(random, ['ann', 'bob', 'absent'])}`;
  const choice = random.below(100);
  if (choice < 8) return { kind: 'block', client };
  if (choice < 20) return { kind: 'limit', client, requestsPerSecond: 500 };
  const some = (percent: number): string[] => subtrees.filter(() => random.percent(percent));
  return { kind: 'confine', client, write: some(25), read: some(8) };
}

const subtrees = ['/', '/a', '/a/x', '/a/x/1', '/b/e', '/猫', '/k0', '/k1/k0', '/k'];

function creation(
  path: string,
  data: string | null,
  entries: readonly Acl[] = openAclUnsafe,
): ModelWrite {
  return { kind: 'create', type: OpCode.create, path, data, acl: entries, flags: 0 };
}

function isWrite(request: ModelRead | ModelWrite): request is ModelWrite {
  const kinds = ['create', 'delete', 'setData', 'setAcl', 'check', 'multi'];
  return kinds.includes(request.kind) || isOfKeeper(request);
}

function eventsOf(client: ScriptedClient): string[] {
  return client.takeEvents().map(({ type, path }) => `${type} ${path}`);
}

function assertAnswer(request: ModelRead | ModelWrite, reply: Reply, expected: ModelAnswer): void {
  assert.equal(reply.err, expected.err, JSON.stringify(request));
  if (expected.body !== undefined) assert.deepEqual(describeReply(request, reply), expected.body);
}
