import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgramOk } from '../../harness/child-processes.ts';
import { meerkatPath, repositoryRoot, temporaryDirectory } from '../../harness/paths.ts';
import { peerTest } from '../../harness/peers.ts';
import { freePort } from '../../harness/ports.ts';
import { RunningProgram } from '../../harness/running-program.ts';
import { startPrometheusIn } from '../../support/admin/prometheus.ts';

peerTest(
  'the sample configuration scrapes a member from meerkat init',
  ['prometheus'],
  async (t) => {
    const cwd = temporaryDirectory('scrape');
    const ports = await Promise.all([freePort(), freePort(), freePort(), freePort()]);
    const init = ['init', '--members', `127.0.0.1:${ports.join(':')}`];
    await runProgramOk(process.execPath, [meerkatPath, ...init], { cwd });
    const server = new RunningProgram(['server', 'cluster/zk1/zoo.cfg'], cwd);
    t.after(() => server.close('SIGKILL'));

    cpSync(join(repositoryRoot, 'deploy/monitoring'), cwd, { recursive: true });
    cpSync(join(cwd, 'cluster/clients/admin/ca.pem'), join(cwd, 'ca.pem'));
    const file = join(cwd, 'prometheus.yaml');
    const sample = readFileSync(file, 'utf8').replace('15s', '1s');
    writeFileSync(file, sample.replace(/(?<=targets: ).*/, `['127.0.0.1:${ports[3]}']`));
    const untilData = await startPrometheusIn(t, cwd);
    await untilData(['meerkat_state{job="meerkat-orders",state="leader"}']);
  },
);
