import assert from 'node:assert/strict';
import { CreateFlag, ErrorCode, OpCode } from '@meerkat/protocol';
import { operations as op } from '@meerkat/simulator';
import { peerTest } from '../../support/peers.ts';
import { pingRequest } from '../../support/requests.ts';
import { serverPeers as peers, withServer } from '../../support/server-process.ts';
import { RawConnection } from '../../support/wire.ts';
import { WireClient } from '../../support/wire-client.ts';

/*
 * Tests actions that depend on the server's clock, which the differential test cannot compare: the
 * expiry of sessions, containers and TTL nodes. Watches report them, so that no test waits for a
 * fixed time.
 */

const nodeCreated = 1;
const nodeDeleted = 2;
const container = { type: OpCode.createContainer, flags: CreateFlag.container };
const withTtl = { type: OpCode.createTTL, flags: CreateFlag.persistentWithTtl };

peerTest('a session without pings expires, and its ephemeral nodes are deleted', peers, () =>
  withServer({ config: { tickTime: 100, minSessionTimeout: 300 } }, async (server) => {
    const silent = await RawConnection.connect(server.port, { timeoutMs: 500 });
    assert.equal(silent.response.timeOut, 500);
    const witness = await Witness.connect(server.port);
    const brief = new WireClient(silent);
    await brief.succeed(op.ephemeral('/brief'));
    await witness.succeed(op.exists('/brief', true));
    assert.equal(await witness.untilEvent(), `${nodeDeleted} /brief`);
    assert.equal((await witness.call(op.exists('/brief', true))).err, ErrorCode.noNode);
    await silent.untilClosed();
    const late = await RawConnection.open(server.port);
    const answer = await late.handshake({ session: silent.credentials });
    assert.equal(answer.timeOut, 0);
    assert.equal(answer.sessionIdHi | answer.sessionIdLo, 0);
    assert.deepEqual([...(answer.passwd ?? [])], new Array<number>(16).fill(0));
    await late.untilClosed();
  }),
);

peerTest('pings keep a session alive for the negotiated timeout', peers, () =>
  withServer(
    { config: { tickTime: 100, minSessionTimeout: 300, maxSessionTimeout: 60_000 } },
    async (server) => {
      const short = await RawConnection.connect(server.port, { timeoutMs: 1 });
      assert.equal(short.response.timeOut, 300);
      const long = await RawConnection.connect(server.port, { timeoutMs: 10_000_000 });
      assert.equal(long.response.timeOut, 60_000);
      const kept = await RawConnection.connect(server.port, { timeoutMs: 1_500 });
      const caller = new WireClient(kept);
      await caller.succeed(op.ephemeral('/kept'));
      // Three sessions expire one after the other, while the other one must stay alive.
      const witness = await Witness.connect(server.port);
      for (let round = 0; round < 3; round++) {
        const silent = new WireClient(await RawConnection.connect(server.port, { timeoutMs: 800 }));
        const path = `/silent-${round}`;
        await silent.succeed(op.ephemeral(path));
        await witness.succeed(op.exists(path, true));
        const pinging = setInterval(() => kept.send(pingRequest), 100);
        assert.equal(await witness.untilEvent(), `${nodeDeleted} ${path}`);
        clearInterval(pinging);
      }
      await witness.succeed(op.exists('/kept', true));
    },
  ),
);

peerTest('containers are deleted after their last child, TTL nodes after their TTL', peers, () =>
  withServer(
    {
      systemProperties: {
        'zookeeper.extendedTypesEnabled': 'true',
        'znode.container.checkIntervalMs': 100,
      },
    },
    async (server) => {
      const witness = await Witness.connect(server.port);
      const caller = new WireClient(await RawConnection.connect(server.port));
      await caller.succeed(op.create('/c', container));
      await caller.succeed(op.create('/c/child'));
      await witness.succeed(op.exists('/c', true));
      await caller.succeed(op.remove('/c/child'));
      assert.equal(await witness.untilEvent(), `${nodeDeleted} /c`);

      assert.equal((await witness.call(op.exists('/ttl', true))).err, ErrorCode.noNode);
      await caller.succeed(op.create('/ttl', { ...withTtl, ttlMs: 200 }));
      assert.equal(await witness.untilEvent(), `${nodeCreated} /ttl`);
      await caller.succeed(op.create('/ttl/child'));
      await witness.succeed(op.exists('/ttl', true));
      await caller.succeed(op.create('/other', { ...withTtl, ttlMs: 100 }));
      await witness.succeed(op.exists('/other', true));
      // The other one is deleted although it is younger, because a TTL node with a child is kept.
      assert.equal(await witness.untilEvent(), `${nodeDeleted} /other`);
      await caller.succeed(op.remove('/ttl/child'));
      assert.equal(await witness.untilEvent(), `${nodeDeleted} /ttl`);
    },
  ),
);

/** A session that watches the znodes of the others. */
class Witness extends WireClient {
  static async connect(port: number): Promise<Witness> {
    return new Witness(await RawConnection.connect(port, { timeoutMs: 60_000 }));
  }

  /** Waits for the next watch event and returns it as `type path`. Pings keep the session alive. */
  async untilEvent(): Promise<string> {
    let unanswered = 0;
    const pinging = setInterval(() => {
      unanswered++;
      this.connection.send(pingRequest);
    }, 200);
    try {
      for (;;) {
        // The next call would take the answer to a ping for its own.
        const event = unanswered === 0 ? this.events.shift() : undefined;
        if (event !== undefined) return `${event.type} ${event.path}`;
        const frame = await this.connection.next();
        if (frame.kind === 'event') this.events.push(frame.event);
        else unanswered--;
      }
    } finally {
      clearInterval(pinging);
    }
  }
}
