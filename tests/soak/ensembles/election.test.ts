import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import type { TestContext } from 'node:test';
import {
  type Election,
  Elector,
  electorDefaults,
  PeerState,
  parseQuorumConfig,
  QuorumView,
  quorumVerifierOf,
} from '@meerkat/engine';
import { NodeClock, NodePeerNetwork } from '@meerkat/server';
import { type PeerName, peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { parseConfig, ServerProcess } from '../../support/server-process.ts';

/*
 * Tests our election algorithm with Java members over TCP. Our member only takes part in elections
 * and does not lead or follow afterwards, so the Java members start a new election after a while,
 * which these tests do not wait for.
 */
const peers: readonly PeerName[] = ['java', 'zookeeper.jar'];

peerTest(
  'a Meerkat member joins two Java members, and its vote elects a new leader',
  peers,
  async (t) => {
    const lines = await serverLines('participant', 'participant', 'participant', 'observer');
    const two = await javaMember(t, 2, lines);
    const three = await javaMember(t, 3, lines);
    two.start();
    three.start();
    await Promise.all([two.untilMode('follower'), three.untilMode('leader')]);

    const one = new Member(t, 1, lines);
    const joined = await one.look();
    assert.equal(joined.state, PeerState.following);
    assert.equal(joined.vote.leader, 3);
    const observed = await new Member(t, 4, lines).look();
    assert.equal(observed.state, PeerState.observing);
    assert.equal(observed.vote.leader, 3);
    // Java updates the epoch in its vote shortly after it starts to serve.
    assert.ok(observed.vote.peerEpoch >= joined.vote.peerEpoch);

    await three.kill();
    const decided = await one.look();
    assert.equal(decided.state, PeerState.following);
    assert.equal(decided.vote.leader, 2);
    await untilLogged(two, 'LEADING - LEADER ELECTION TOOK');
  },
);

peerTest('a Java member is elected by the vote of a Meerkat member', peers, async (t) => {
  const lines = await serverLines('participant', 'participant', 'participant');
  const two = await javaMember(t, 2, lines);
  const one = new Member(t, 1, lines);
  const outcome = one.look();
  two.start();
  const { state, vote, supporters } = await outcome;
  assert.equal(state, PeerState.following);
  assert.equal(vote.leader, 2);
  assert.deepEqual(supporters, new Set([1, 2]));
  await untilLogged(two, 'LEADING - LEADER ELECTION TOOK');
});

peerTest('a Meerkat member is elected by the vote of a Java member', peers, async (t) => {
  const lines = await serverLines('participant', 'participant', 'participant');
  const two = await javaMember(t, 2, lines);
  two.start();
  await untilLogged(two, 'New election');
  const { state, vote, supporters } = await new Member(t, 3, lines).look();
  assert.equal(state, PeerState.leading);
  assert.equal(vote.leader, 3);
  assert.deepEqual(supporters, new Set([2, 3]));
  await untilLogged(two, 'FOLLOWING - LEADER ELECTION TOOK');
});

/** The `server.N` lines of a local ensemble. */
function serverLines(...roles: readonly string[]): Promise<string[]> {
  return Promise.all(
    roles.map(async (role, index) => {
      return `server.${index + 1}=127.0.0.1:${await freePort()}:${await freePort()}:${role}`;
    }),
  );
}

async function javaMember(
  t: TestContext,
  id: number,
  lines: readonly string[],
): Promise<ServerProcess> {
  const member = new ServerProcess(await freePort(), {
    target: 'java',
    id,
    config: parseConfig(lines),
  });
  t.after(() => member.kill());
  return member;
}

function untilLogged(member: ServerProcess, text: string): Promise<unknown> {
  return member.until(`logs ${text}`, async () => member.log.includes(text));
}

/** A Meerkat member that only takes part in elections. */
class Member {
  readonly #id: number;
  readonly #elector: Elector;
  readonly #events = new EventEmitter();
  readonly #learnerType: 'participant' | 'observer';

  constructor(t: TestContext, id: number, lines: readonly string[]) {
    this.#id = id;
    const config = parseQuorumConfig(lines.join('\n'));
    const own = config.members.get(id);
    assert.ok(own !== undefined);
    this.#learnerType = own.type;
    const listenAddresses = own.addresses.map(({ host, electionPort }) => ({
      host,
      port: electionPort,
    }));
    const clock = new NodeClock();
    const network = new NodePeerNetwork();
    const options = { ...electorDefaults, myId: id, listenAddresses };
    const view = new QuorumView(quorumVerifierOf(config));
    this.#elector = new Elector(
      options,
      view,
      { clock, peers: network },
      {
        onElected: (election) => this.#events.emit('elected', election),
        onVote: (sid, vote) => {
          this.#elector.election.otherConfigIn(sid, vote);
          this.#elector.election.count(sid, vote, 'count');
        },
        onListenFailed: () => {},
        onUnableToListen: ({ cause }) => this.#events.emit('error', new Error(cause)),
        onNotice: ({ kind, text }) => {
          if (kind !== 'listening') t.diagnostic(`${this.#id}: ${text}`);
        },
      },
    );
    this.#elector.listen();
    t.after(() => {
      this.#elector.close();
      network.destroyAll();
      clock.cancelAll();
    });
  }

  /** Takes part in an election with an empty database, and returns the leader. */
  async look(): Promise<Election> {
    const elected = once(this.#events, 'elected');
    this.#elector.lookForLeader({ learnerType: this.#learnerType, lastZxid: 0, currentEpoch: 0 });
    const [election] = (await elected) as [Election];
    return election;
  }
}
