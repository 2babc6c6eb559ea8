import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Ensemble } from '../../support/ensemble.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { type Target, withServer } from '../../support/server-process.ts';
import { allAcls, writeAcls } from './access/acl-cases.ts';
import { type AclTable, recordAclTable } from './access/acl-table.ts';
import { Identities } from './access/identities.ts';

const peers = ['java', 'zookeeper.jar', 'openssl'] as const;

/**
 * Meerkat's answers to a client without READ, each with its case in docs/reference/differences.md.
 */
const divergences = {
  setWatches: {
    answer: 'nodeDataChanged .,nodeChildrenChanged .',
    listedAs: '`setWatches` without READ',
  },
  'setWatches without changes': {
    answer: 'nodeDataChanged .,nodeChildrenChanged .',
    listedAs: '`setWatches` without READ',
  },
};

function assertOnlyListedDifferences(meerkat: AclTable, java: AclTable): void {
  const page = readFileSync(join(repositoryRoot, 'docs/reference/differences.md'), 'utf8');
  const stricter: Record<string, string> = {};
  for (const [operation, { answer, listedAs }] of Object.entries(divergences)) {
    assert.ok(page.includes(`| ${listedAs} |`), `docs/reference/differences.md lists ${listedAs}`);
    stricter[operation] = answer;
  }
  const expected = [...java].map(
    ([name, row]) => [name, row.getData === 'NOAUTH' ? { ...row, ...stricter } : row] as const,
  );
  assertSame(meerkat, new Map(expected));
}

function assertSame(actual: AclTable, expected: AclTable): void {
  const differences = [...actual].flatMap(([name, row]) =>
    Object.entries(row).flatMap(([operation, found]) => {
      const answer = expected.get(name)?.[operation];
      return found === answer ? [] : [`${name}, ${operation}: "${found}", expected "${answer}"`];
    }),
  );
  assert.deepEqual(differences.slice(0, 30), []);
}

function createIdentities(): Identities {
  const identities = new Identities();
  // Java reads this setting only as a system property.
  process.env.JDK_JAVA_OPTIONS = `-Djava.security.auth.login.config=${identities.jaasFile}`;
  return identities;
}

async function alone(identities: Identities, target: Target): Promise<AclTable> {
  const secureClientPort = await freePort();
  const config = { ...identities.config, secureClientPort, forceSync: 'no' };
  return withServer({ target, config }, async (server) => {
    const { port } = server;
    const table = await recordAclTable(port, await identities.connect(port, secureClientPort));
    if (target === 'java') return table;
    const superusers = server.log.matchAll(/"scheme":"(\w+)","id":"([^"]*)".*superuser signed in/g);
    assert.deepEqual(
      new Set(Array.from(superusers, ([, scheme, id]) => `${scheme}:${id}`)),
      new Set(['digest:super', 'sasl:root', 'x509:CN=admin']),
    );
    return table;
  });
}

async function throughFollower(
  t: TestContext,
  identities: Identities,
  kinds: { follower: Target; leader: Target },
): Promise<AclTable> {
  const ensemble = await Ensemble.of(t, {
    voters: [kinds.follower, kinds.leader],
    config: { ...identities.config, reconfigEnabled: 'true', forceSync: 'no', syncLimit: 60 },
  });
  const securePorts = [await freePort(), await freePort()] as const;
  for (const [i, { configPath }] of ensemble.members.entries()) {
    appendFileSync(configPath, `secureClientPort=${securePorts[i]}\n`);
  }
  await ensemble.start(2);
  const port = ensemble.member(1).port;
  const acls = kinds.follower === kinds.leader ? allAcls : writeAcls;
  const clients = await identities.connect(port, securePorts[0]);
  const table = await recordAclTable(port, clients, acls, ensemble.member(2).port);
  assert.doesNotMatch(ensemble.member(2).log, /authentication schemes/);
  await ensemble.kill();
  return table;
}

peerTest('a standalone server grants what Java grants, except as listed', peers, async (t) => {
  const identities = createIdentities();
  const java = await alone(identities, 'java');
  t.diagnostic(`${[...java.values()].flatMap(Object.keys).length} answers`);
  assert.equal(java.get('sasl:any:r for sasl bob')?.getData, 'OK');
  assert.match(java.get('sasl:any:r for sasl bob')?.events ?? '', /nodeDeleted .*secret/);
  assertOnlyListedDifferences(await alone(identities, 'meerkat'), java);
});

peerTest(
  'a follower grants what Java grants, except as listed, with a leader of either kind',
  peers,
  async (t) => {
    const identities = createIdentities();
    const record = (follower: Target, leader: Target) =>
      throughFollower(t, identities, { follower, leader });
    const java = await record('java', 'java');
    assert.equal(java.get('sasl:bob:w for sasl bob')?.reconfig, 'OK');
    assert.equal(java.get('sasl:bob:w for ann')?.reconfig, 'NOAUTH');
    assertOnlyListedDifferences(await record('meerkat', 'meerkat'), java);
    assertOnlyListedDifferences(await record('meerkat', 'java'), java);
    assertSame(await record('java', 'meerkat'), java);
  },
  { timeoutMs: 400_000 },
);
