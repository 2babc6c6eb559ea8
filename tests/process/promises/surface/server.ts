import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type ZooKeeper } from '@meerkat/client';
import { Ensemble } from '../../../support/ensemble.ts';
import { repositoryRoot, temporaryDirectory } from '../../../support/paths.ts';
import { freePort } from '../../../support/ports.ts';
import type { Config, ServerProcess } from '../../../support/server-process.ts';
import { until } from '../../../support/until.ts';
import { internalExport } from './internal-export.ts';
import { type OpenApi, routeFacts } from './routes.ts';

/** The routes that OpenAPI does not describe. A new one needs an entry here. */
const plainRoutes = ['live', 'ready', 'safe-to-stop', 'started']
  .map((probe) => `/health/${probe}`)
  .concat('/commands', '/metrics', '/ui/');

/** The metrics that only Linux has. */
const linuxMetrics = /_fds|_file_descriptor_count/;

/** The facts of routes, admin commands and metrics, from a leader, a follower and an observer. */
export async function serverFacts(recorded: ReadonlySet<string>): Promise<string[]> {
  const ports = [await freePort(), await freePort(), await freePort()];
  const tls = { secureClientPort: await freePort(), secureClientPortAddress: '127.0.0.1' };
  const ensemble = await Ensemble.create({
    voters: ['meerkat', 'meerkat'],
    observers: ['meerkat'],
    config: await featuresWithMetrics(),
    memberOptions: (id) => ({
      config: { 'admin.serverPort': ports[id - 1], ...(id === 3 && tls) },
    }),
  });
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  try {
    await ensemble.start();
    const metrics = await metricFacts(ensemble, urls, recorded);
    return [...metrics, ...(await adminFacts(ensemble.member(1), urls[0] ?? ''))];
  } finally {
    await ensemble.kill();
  }
}

async function featuresWithMetrics(): Promise<Config> {
  type Create = (name: string, expires: Date) => Promise<{ key: string; cert: string }>;
  const createAuthority = await internalExport<Create>(repositoryRoot, ['cli'], 'createAuthority');
  const { key, cert } = await createAuthority('surface', new Date('2099-01-01'));
  const folder = temporaryDirectory('surface');
  const [store, jaas] = [join(folder, 'store.pem'), join(folder, 'jaas.conf')];
  writeFileSync(store, `${key}\n${cert}`, { mode: 0o600 });
  const users = 'org.apache.zookeeper.server.auth.DigestLoginModule required user_a="b";';
  const learner = users.replace('user_a=', 'username="a" password=');
  const sections = `Server { ${users} };\nQuorumServer { ${users} };\nQuorumLearner { ${learner} };\n`;
  writeFileSync(jaas, sections, { mode: 0o600 });
  return {
    'admin.enableServer': 'true',
    'admin.serverAddress': '127.0.0.1',
    'audit.enable': 'true',
    'java.security.auth.login.config': jaas,
    acceptLossAutomatically: 'true',
    'quorum.auth.enableSasl': 'true',
    'ssl.keyStore.location': store,
    'ssl.trustStore.location': store,
    ioThreads: 1,
  };
}

/** Some metrics exist only after seconds of load, so this asks until it has all recorded ones. */
async function metricFacts(
  ensemble: Ensemble,
  urls: readonly string[],
  recorded: ReadonlySet<string>,
): Promise<string[]> {
  const expected = [...recorded].filter((fact) => /^(mntr|prometheus) /.test(fact));
  const facts = new Set(
    expected.filter((it) => process.platform !== 'linux' && linuxMetrics.test(it)),
  );
  const zk = await connect(ensemble.member(1).connectString);
  try {
    await createLongList(zk);
    await until('all recorded metrics exist', async () => {
      await zk.setData('/list', 'data');
      for (const member of ensemble.members) {
        const names = (await member.word('mntr')).match(/^zk_\S+/gm) ?? [];
        for (const name of names) facts.add(`mntr ${name.replace(/_\d+_/, '_N_')}`);
      }
      for (const url of urls) for (const fact of await prometheusFacts(url)) facts.add(fact);
      return expected.every((fact) => facts.has(fact));
    }).catch((error: unknown) => {
      // The comparison with the record names the missing ones.
      if (!String(error).includes('all recorded metrics exist')) throw error;
    });
  } finally {
    await zk.close();
  }
  return [...facts];
}

/** The metrics of the largest list of children need a list of 1,000. */
async function createLongList(zk: ZooKeeper): Promise<void> {
  const children = [...Array(1000).keys()].map((index) => `/list/${index}`);
  await zk.multi(['/list', ...children].map((path) => ({ op: 'create', path })));
}

async function prometheusFacts(url: string): Promise<string[]> {
  // The admin port opens after the client port.
  const response = await fetch(`${url}/metrics`).catch(() => undefined);
  const text = (await response?.text()) ?? '';
  const types = [...text.matchAll(/^# TYPE (.*)$/gm)].map(([, type]) => `prometheus ${type}`);
  // Every summary has the label `quantile`, but only after its first value.
  const labels = [...text.matchAll(/^(\w+)\{(.*)\}/gm)].flatMap(([, name, list = '']) =>
    [...list.matchAll(/\b(?!quantile)(\w+)="/g)].map(
      ([, label]) => `prometheus ${name} label ${label}`,
    ),
  );
  return [...types, ...labels];
}

async function adminFacts(member: ServerProcess, url: string): Promise<string[]> {
  const api = await until('the admin port is open', () =>
    fetch(`${url}/api/v1/openapi.json`).catch(() => undefined),
  );
  const facts = routeFacts((await api.json()) as OpenApi);
  for (const path of plainRoutes) {
    const response = await fetch(url + path);
    await response.arrayBuffer();
    if (response.status !== 404) facts.push(`route ${path} GET`);
  }
  type Table = readonly { name: string; aliases?: readonly string[]; method?: string }[];
  const table = await internalExport<Table>(repositoryRoot, ['server'], 'commandTable');
  for (const { name, aliases = [], method = 'GET' } of table) {
    for (const word of [name, ...aliases]) {
      facts.push(`route /commands/${word} ${method}`);
      // The reply to `hash` may be empty, like that to an unknown word.
      if (word.length !== 4 || word === 'hash') continue;
      // Eight bytes with the mask follow `stmk`.
      const request = word === 'stmk' ? word.padEnd(12, '\0') : word;
      if ((await member.word(request)) !== '') facts.push(`word ${word}`);
    }
  }
  return facts;
}
