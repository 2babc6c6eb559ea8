import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runProgramOk } from '../../support/child-processes.ts';
import { engineTest, evaluate, guide, rootChildren } from '../../support/containers/engine.ts';
import { writeArchive } from '../../support/containers/image-archives.ts';
import { guestPath } from '../../support/paths.ts';
import { imageRoot } from '../../support/release/image/image.ts';

/** The machine has no network, so it gets the base image and the result of the first stage. */
async function addStages(folder: string): Promise<void> {
  const base = join(guestPath('containers'), 'base.tar');
  await writeArchive(join(folder, 'base.tar'), base, { 'debian:bookworm-slim': {} });
  const copy = 'mkdir -p "$0" && cp "$1"/meerkat/{meerkat,*LICENSE*} "$0"';
  await runProgramOk('bash', ['-c', copy, `${folder}/stage/executable`, await imageRoot()]);
}

engineTest('Docker builds and runs the image', addStages, async (machine, t) => {
  const untilServing = async (...ports: number[]) => {
    const modes = [];
    for (const port of ports)
      modes.push(await machine.until(`echo srvr | nc -w 20 127.0.0.1 ${port} | grep ^Mode`, 120));
    return modes.map((line) => line.split(' ').at(-1) ?? '').sort();
  };
  const ensemble = ['follower', 'follower', 'leader'];
  const write = (port: number) => evaluate(machine, `127.0.0.1:${port}`, "zk.create('/kept')");
  const isKept = async (port: number) =>
    assert.deepEqual(await rootChildren(machine, `127.0.0.1:${port}`), ['kept']);
  const step = (name: string, body: () => Promise<void>) =>
    t.test(name, () =>
      body().then(
        () => removeContainers(),
        async (error: unknown) => {
          await removeContainers('for id in $(docker ps -aq); do docker logs -n 20 $id; done');
          throw error;
        },
      ),
    );
  const removeContainers = async (first = '') =>
    void (await machine.run(`${first}\ndocker ps -aq | xargs -r docker rm -fv`));

  // Without a name server of its own, Docker would give public ones to its containers.
  await machine.run(`mkdir -p /etc/docker; echo '{"dns": ["172.17.0.1"]}' >/etc/docker/daemon.json
    touch /etc/resolv.conf; systemctl start docker; docker load -i /run/tests/base.tar
    ${guide('The image').trim()} --build-context executable=/run/tests/stage`);

  await step('a server runs as user 1000, and stops in order', async () => {
    const [run = '', status = ''] = guide('The image', 1).split('\n');
    await machine.run(run);
    assert.deepEqual(await untilServing(2181), ['standalone']);
    await machine.run(`${status}; docker exec zk zkCli.sh create /kept`);
    assert.match(await machine.run('docker top zk -o pid,uid'), /^PID +UID(\n\d+ +1000)+$/);
    await machine.until('docker inspect -f {{.State.Health.Status}} zk | grep -x healthy');
    assert.equal(await machine.run('docker stop zk >/dev/null; docker wait zk'), '0');
  });

  await step('the console opens, on new folders of the host', async () => {
    await machine.run(guide('The image', 3).replace('-p', '-v /srv/a:/data -v /srv/b:/datalog -p'));
    await untilServing(2181);
    await machine.run('curl -fsSL -H "Accept: text/html" 127.0.0.1:8080/ | grep -i "<script"');
    assert.equal(await machine.run('stat -c %u /srv/{a,b}/version-2'), '1000\n1000');
  });

  await step('compose.yaml keeps a write, and asks for its line `user`', async () => {
    await machine.run(guide('The image', 2));
    assert.deepEqual(await untilServing(2181, 2182, 2183), ensemble);
    await write(2182);
    // Without capabilities, root cannot change its user.
    await machine.run(`sed /user:/d deploy/compose.yaml >compose.yaml
      docker compose kill; docker compose down; docker compose up -d`);
    await machine.until('docker compose logs zoo1 | grep -e "--user 1000:1000"');
    await machine.run('cp deploy/compose.yaml .; docker compose down; docker compose up --wait');
    await untilServing(2181, 2182, 2183);
    await isKept(2183);
    await machine.run(guide('By changing an image name'));
    const stop = 'docker compose stop zoo1 2>/dev/null; docker wait meerkat-zoo1-1';
    assert.equal(await machine.run(stop), '0');
  });

  const compose = (name: string) => `docker compose -p ${name} -f ${name}.yaml`;
  for (const [name, ports] of Object.entries({
    'kafka-confluent': [2181, 2182, 2183],
    'kafka-bitnami': [2181],
  })) {
    await step(`a file like ${name}.yaml keeps its data in its volumes`, async () => {
      await machine.run(`${compose(name)} up --wait`);
      assert.deepEqual(await untilServing(...ports), ports.length > 1 ? ensemble : ['standalone']);
      await write(2181);
      await machine.run(`${compose(name)} down; ${compose(name)} up -d`);
      await isKept(ports.at(-1) ?? 0);
    });
  }

  await step('a file like solr.yaml has an ensemble, its words and its metrics', async () => {
    await machine.run(`${compose('solr')} up -d`);
    assert.deepEqual(await untilServing(2181, 2182, 2183), ensemble);
    assert.match(await machine.run('echo conf | nc 127.0.0.1 2181'), /server\.3=zoo3/);
    await machine.until('curl -fs 127.0.0.1:7001/metrics | grep ^znode_count');
  });

  await step('a file like druid.yaml has a server', async () => {
    await machine.run(`${compose('druid')} up -d`);
    assert.deepEqual(await untilServing(2181), ['standalone']);
  });
});
