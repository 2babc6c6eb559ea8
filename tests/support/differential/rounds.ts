import type { TestContext } from 'node:test';
import { peerTest } from '../peers.ts';
import { defaultTarget } from '../server-process.ts';
import { type ComparisonOptions, compareServers, type Disagreement } from './comparison.ts';
import { knownDifferences } from './known-differences.ts';
import { shrink } from './shrink.ts';
import { describeStep } from './step.ts';

/*
 * Sends the same random requests to a Java server and to the server under test. All replies, Stats,
 * errors, zxids and watch events must be equal. DIFFERENTIAL_REQUESTS is the number of requests
 * (20,000), DIFFERENTIAL_SEED the first seed. With PEER_TARGET=java, a second Java server is
 * tested instead of Meerkat.
 */
const requestCount = Number(process.env.DIFFERENTIAL_REQUESTS ?? 20_000);
const firstSeed = Number(process.env.DIFFERENTIAL_SEED ?? 20_260_101);

/** Nothing that depends on a clock may happen during a run. */
const systemProperties = {
  'zookeeper.forceSync': 'no',
  'zookeeper.extendedTypesEnabled': 'true',
  'znode.container.checkIntervalMs': 3_600_000,
  'zookeeper.DigestAuthenticationProvider.superDigest': 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=',
};
const config = { maxSessionTimeout: 600_000 };

/** The rounds of a run, each with a `share` of the requests. */
const rounds = [
  { name: 'pipelined', level: 'gate', share: 0.4, batchMax: 12, quotas: false, systemProperties },
  {
    name: 'one at a time, quotas counted',
    level: 'soak',
    share: 0.2,
    batchMax: 1,
    quotas: true,
    systemProperties,
  },
  {
    name: 'one at a time, quotas enforced',
    level: 'gate',
    share: 0.2,
    batchMax: 1,
    quotas: true,
    systemProperties: { ...systemProperties, 'zookeeper.enforceQuota': 'true' },
  },
  {
    name: 'without extended types and digests',
    level: 'soak',
    share: 0.1,
    batchMax: 6,
    quotas: false,
    systemProperties: {
      ...systemProperties,
      'zookeeper.extendedTypesEnabled': 'false',
      'zookeeper.digest.enabled': 'false',
    },
  },
  {
    name: 'without ACLs, with low limits for multiRead',
    level: 'gate',
    share: 0.1,
    batchMax: 6,
    quotas: true,
    systemProperties: {
      ...systemProperties,
      'zookeeper.skipACL': 'yes',
      'zookeeper.multiRead.maxOps': 4,
      'zookeeper.multiRead.maxResponseBytes': 60,
    },
  },
] as const;

/** Declares a test for each round of a level. */
export function testRounds(level: 'gate' | 'soak'): void {
  for (const [index, round] of rounds.entries()) {
    if (round.level !== level) continue;
    peerTest(
      `Java and Meerkat reply identically to the same requests, ${round.name}`,
      ['java', 'zookeeper.jar'],
      async (context) => {
        const options: ComparisonOptions = {
          seed: firstSeed + index,
          sessionCount: 5,
          batchMax: round.batchMax,
          quotas: round.quotas,
          superUser: true,
          subject: defaultTarget,
          differences: defaultTarget === 'java' ? [] : knownDifferences,
          server: {
            config,
            systemProperties: round.systemProperties,
            movesConnections: index % 2 === 0,
          },
          requestCount: Math.ceil(requestCount * round.share),
        };
        await compareAndReport(context, options);
      },
      { timeoutMs: 1_800_000 },
    );
  }
}

async function compareAndReport(context: TestContext, options: ComparisonOptions): Promise<void> {
  const result = await compareServers(options);
  context.diagnostic(
    `seed ${options.seed}: ${result.requestCount} requests in ${result.stepCount} steps, ${result.eventCount} watch events`,
  );
  const kinds = [...result.replies].map(([key, count]) => `${key}: ${count}`);
  kinds.sort((one, other) => one.localeCompare(other));
  context.diagnostic(`replies by opcode/error: ${kinds.join(', ')}`);
  if (result.disagreement === undefined) return;
  const shortest: Disagreement = await shrink(options, result.disagreement);
  const steps = shortest.steps.map((step, number) => `  ${number}. ${describeStep(step)}`);
  throw new Error(`The servers disagree with DIFFERENTIAL_SEED=${firstSeed} (round seed ${options.seed}): ${result.disagreement.message}

The shortest run found that shows it, ${steps.length} steps:
${steps.slice(-60).join('\n')}
${shortest.message}`);
}
