import assert from 'node:assert/strict';
import { defaultReplicaConfig } from '@meerkat/engine';
import { OpCode } from '@meerkat/protocol';
import { requestCorpus } from '#packages/simulator/src/testing/request-corpus.ts';
import { InProcessServer } from '#packages/world/src/standalone/in-process-server.ts';
import { ScriptedClient } from '#packages/world/src/standalone/scripted-client.ts';
import { framed, joinParts, separator, splitParts } from '../inputs.ts';
import type { Target } from '../target.ts';

/** The frames of one connection to a new server, from the handshake on. */
export function requests(): Target {
  return {
    seeds: seeds(),
    words: [separator, '/zookeeper/quota', '/zookeeper_limits', 'count=1,bytes=1', 'x509', 'user='],
    run(input) {
      const access = { ...defaultReplicaConfig.access, saslEnabled: true, x509Enabled: true };
      // Without ACLs, every client may `raise`.
      const skipAcl = input.length % 4 === 0;
      const features = { extendedTypesEnabled: true, enforceQuota: true, keeperExtensions: true };
      const config = { access, skipAcl, ...features };
      const server = new InProcessServer({ config }).start();
      const client = new ScriptedClient(server);
      client.knowsEvents = false;
      client.sendBytes(Buffer.concat(splitParts(input).map(framed)));
      server.advance(2000);
      client.disconnect();
      const other = ScriptedClient.open(server);
      assert.equal(other.call(OpCode.closeSession).err, 0, 'another client is served');
      server.advance(2 * server.config.maxSessionTimeoutMs);
      checkNothingIsLeft(server);
      return client.received.length > 1;
    },
  };
}

function checkNothingIsLeft({ replica: { state, intake, applier } }: InProcessServer): void {
  const counts = {
    connections: intake.connections.count,
    sessions: state.sessions.count,
    watches: state.watches.watchCount,
    ephemerals: state.tree.ephemerals.count,
    changes: state.outstanding.count,
    requests: intake.inProcess,
    digestMismatches: applier.digestMismatches,
  };
  for (const [name, count] of Object.entries(counts)) assert.equal(count, 0, name);
}

/** Connections with eight requests each. */
function seeds(): Buffer[] {
  const corpus = requestCorpus();
  const short = corpus.requests.filter((frame) => frame.length < 500);
  const start = [corpus.handshakes[1], short.find((frame) => Buffer.from(frame).includes('/a'))];
  const connections: Buffer[] = [];
  for (let at = 0; at < short.length; at += 8) {
    const frames = [...start, ...short.slice(at, at + 8)] as Uint8Array[];
    connections.push(joinParts(frames.map((frame) => frame.subarray(4))));
  }
  return connections;
}
