import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startPrometheusIn } from '../../support/admin/prometheus.ts';
import { runProgramOk } from '../../support/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { meerkatPath } from '../../support/shipped-command.ts';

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
