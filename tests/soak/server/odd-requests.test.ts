import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import {
  followerDifferences,
  type OddDifference,
  oddDifferences,
} from '../../support/differential/odd-differences.ts';
import { type HandshakeOutcome, oddHandshakes } from '../../support/differential/odd-handshakes.ts';
import { type OddOutcome, OddProbe } from '../../support/differential/odd-probe.ts';
import { type OddRequest, oddRequests } from '../../support/differential/odd-requests.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { defaultTarget, ServerProcess, type Target } from '../../support/server-process.ts';
import { inTime } from '../../support/until.ts';

/*
 * Replaces each value of each request record by null, an empty value or an invalid length, or
 * truncates the record. The Java server and the server under test must send the same reply or both
 * close the connection, use the same number of zxids, and have the same tree and watches
 * afterwards.
 */
const config = {
  maxSessionTimeout: 600_000,
  extendedTypesEnabled: 'true',
  'DigestAuthenticationProvider.superDigest': 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=',
};

const singleWrites: readonly number[] = [
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
  OpCode.delete,
  OpCode.setData,
  OpCode.setACL,
  OpCode.reconfig,
];

peerTest(
  'malformed values in every request have the same result as in Java',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const systemProperties = { 'zookeeper.forceSync': 'no' };
    const start = async (target: Target): Promise<number> => {
      const server = await ServerProcess.start({ target, systemProperties, config });
      t.after(() => server.kill());
      return server.port;
    };
    await compare(t, await start('java'), await start(defaultTarget), [...oddRequests()]);
  },
  { timeoutMs: 600_000 },
);

peerTest(
  'malformed values sent to a follower have the same result as in Java',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const start = async (kind: Target): Promise<number> => {
      const ensemble = await Ensemble.of(t, { voters: [kind, kind], config });
      await ensemble.start(2);
      return ensemble.member(1).port;
    };
    // Without truncated records, which test nothing new here, since each request takes a round trip
    // between members.
    const requests = [...oddRequests()].filter(({ text }) =>
      / (null|empty|of length -2|2)$/.test(text),
    );
    const port = await start(defaultTarget);
    const harmless = requests.filter((request) => !hangsInJavaEnsemble(request));
    await compare(t, await start('java'), port, harmless);
    if (defaultTarget === 'java') return;
    const standalone = await ServerProcess.start({ target: 'java', config });
    t.after(() => standalone.kill());
    await compare(
      t,
      standalone.port,
      port,
      requests.filter(hangsInJavaEnsemble),
      followerDifferences,
    );
  },
  { timeoutMs: 600_000 },
);

peerTest(
  'malformed connect requests have the same result as in Java',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const outcomesOf = async (target: Target): Promise<readonly HandshakeOutcome[]> => {
      const server = await ServerProcess.start({ target });
      t.after(() => server.kill());
      return oddHandshakes(server.port);
    };
    const [expected, found] = await Promise.all([outcomesOf('java'), outcomesOf(defaultTarget)]);
    assert.deepEqual(found, expected);
  },
);

/**
 * Writes that may not decode. A Java leader proposes their error with a zxid that it has already
 * committed, and never answers. A standalone Java server is the reference for them.
 */
function hangsInJavaEnsemble({ type, text }: OddRequest): boolean {
  if (type === OpCode.multi) return text.endsWith('acl null');
  return singleWrites.includes(type) && text.endsWith('of length -2');
}

async function compare(
  t: TestContext,
  javaPort: number,
  port: number,
  requests: readonly OddRequest[],
  differences: readonly OddDifference[] = oddDifferences,
): Promise<void> {
  const [java, subject] = [new OddProbe(javaPort), new OddProbe(port)];
  const disagreements: string[] = [];
  const tolerated = new Map<string, number>();
  try {
    for (const request of requests) {
      const [expected, found] = await Promise.all([
        inTime(`Java answers ${request.text}`, java.run(request)),
        inTime(`${defaultTarget} answers ${request.text}`, subject.run(request)),
      ]);
      if (JSON.stringify(expected) === JSON.stringify(found)) continue;
      const known = differences.find(({ applies }) => applies(request, expected, found));
      if (known === undefined) disagreements.push(describe(request, expected, found));
      else tolerated.set(known.name, (tolerated.get(known.name) ?? 0) + 1);
    }
  } finally {
    java.close();
    subject.close();
  }
  t.diagnostic(`${requests.length} requests; known differences: ${JSON.stringify([...tolerated])}`);
  if (disagreements.length === 0) return;
  throw new Error(
    `${disagreements.length} requests are treated differently:\n${disagreements.slice(0, 20).join('\n')}`,
  );
}

function describe({ text }: OddRequest, java: OddOutcome, ours: OddOutcome): string {
  return `${text}\n  Java ${JSON.stringify(java)}\n  ours ${JSON.stringify(ours)}`;
}
