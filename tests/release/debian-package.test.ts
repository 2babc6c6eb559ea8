import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { runProgramOk } from '../support/child-processes.ts';
import { scriptsOf } from '../support/guides.ts';
import { repositoryRoot } from '../support/paths.ts';
import { type PeerName, peerTest } from '../support/peers.ts';
import { artifactsOf } from '../support/release/artifacts.ts';
import { type RootShell, startOverlayRoot } from '../support/release/overlay-root.ts';
import { until } from '../support/until.ts';

/* Installs the package with apt in copies of this machine, which has Debian's zookeeper. */

const builders: PeerName[] = ['zip', 'dpkg-deb'];
const withBuild = { timeoutMs: 900_000 };
const guide = scriptsOf('guides/installing.md').get('Debian package 0') ?? assert.fail('no script');
const install = `cd /mnt; ${guide.trim().replace('amd64', '$(dpkg --print-architecture)')}`;

peerTest(
  'each processor has a package below 60 MB with its executable and the manual',
  builders,
  async (t) => {
    const folder = await artifactsOf('deb');
    // The values of e_machine, at offset 18 of an ELF file.
    for (const [arch, machine] of Object.entries({ amd64: 62, arm64: 183 })) {
      const name =
        readdirSync(folder).find((file) => file.endsWith(`_${arch}.deb`)) ?? assert.fail(arch);
      const { size } = statSync(join(folder, name));
      t.diagnostic(`built: ${name}, ${(size / 1e6).toFixed(1)} MB`);
      assert.ok(size < 60e6);
      const script = `dpkg-deb --fsys-tarfile ${name} | tar -xO ./usr/bin/meerkat | od -An -j18 -N1 -tu1`;
      assert.equal(
        Number((await runProgramOk('sh', ['-c', script], { cwd: folder })).stdout),
        machine,
      );
      const { stdout: files } = await runProgramOk('dpkg-deb', ['-c', name], { cwd: folder });
      for (const page of ['guides/recovery', 'reference/commands', 'internals/design']) {
        assert.ok(files.includes(`meerkat/docs/${page}.md`), page);
      }
    }
  },
  withBuild,
);

peerTest(
  'the data survives an upgrade, a removal and a purge',
  [...builders, 'overlay-root', 'systemd-analyze'],
  async (t) => {
    const sh = await startOverlayRoot(t, await artifactsOf('deb'));
    await sh('apt-get purge "?exact-name(zookeeper)"; ! getent passwd zookeeper');
    assert.match(await sh(install), /then run: systemctl enable --now meerkat/);
    t.diagnostic(`installed: ${await sh("dpkg-query --show meerkat | tr '\\t' ' '")}`);
    await sh('systemd-analyze verify --recursive-errors=no /usr/lib/systemd/system/meerkat*');
    assert.equal(await sh('stat -c "%U %a" /var/lib/meerkat'), 'zookeeper 750');
    assert.equal(await srvr(sh), '');

    await sh('systemctl enable --now meerkat');
    t.diagnostic(`started: ${await servingVersion(sh)}`);
    assert.match(await sh('ss -Hltn sport 2181'), /127\.0\.0\.1:2181/);
    await sh('meerkat shell create /kept; echo maxClientCnxns=7 >>/etc/meerkat/zoo.cfg');

    const pid = await sh('cat /run/meerkat.pid');
    await sh(
      "sed -i '/^Package: meerkat$/,/^$/s/^Version: .*/Version: 0.0.1/' /var/lib/dpkg/status",
    );
    assert.match(await sh(install), /over \(0\.0\.1\).*keeps its version/s);
    assert.equal(await sh('tail -n 1 /etc/meerkat/zoo.cfg'), 'maxClientCnxns=7');
    // The old process loads its HTTP routes only now, after its file was replaced.
    await until('the console runs', async () => /Console: /.test(await sh('cat /run/journal')));
    assert.match(await sh(`kill -0 ${pid}; meerkat locks --json`), /"locks"/);

    await sh('apt-get remove meerkat; test -f /etc/meerkat/zoo.cfg');
    assert.equal(await srvr(sh), '');
    assert.match(await sh('apt-get purge meerkat'), /The data in \/var\/lib\/meerkat was kept/);
    assert.equal(await sh('find /etc /usr/bin /usr/lib/systemd -name "meerkat*"'), '');

    await sh(`${install}; systemctl start meerkat`);
    await servingVersion(sh);
    assert.match(await sh('meerkat shell ls /'), /\[kept, zookeeper\]/);
  },
  withBuild,
);

peerTest(
  "the documented steps replace Debian's zookeeper, and purge it without a loss",
  [...builders, 'overlay-root', 'java', 'zkCli.sh'],
  async (t) => {
    const [replace = '', move = '', purge = ''] = documentedSteps();
    const sh = await startOverlayRoot(t, await artifactsOf('deb'));
    await sh(`sed -i 's|^dataDir=.*|dataDir=/var/lib/zookeeper|' /etc/zookeeper/conf/zoo.cfg
    echo 1 >/etc/zookeeper/conf/myid
    systemctl start zookeeper`);
    assert.match(await sh(install), /To replace the ZooKeeper of this machine/);
    assert.doesNotMatch(await servingVersion(sh), /meerkat/);
    await sh('meerkat shell create /java');

    await sh(replace);
    assert.match(await servingVersion(sh), /meerkat/);
    await sh('meerkat shell create /java/meerkat');

    await sh(move);
    const user = await sh('id zookeeper');
    await sh(`${purge}test ! -e /var/lib/zookeeper`);
    t.diagnostic(`started on the data of Java: ${await servingVersion(sh)}`);
    assert.equal(await sh('id zookeeper'), user);
    assert.match(await sh('meerkat shell ls /java'), /\[meerkat\]/);
  },
  withBuild,
);

/** The scripts in the section about Debian's package. */
function documentedSteps(): string[] {
  const page = readFileSync(join(repositoryRoot, 'docs/guides/installing.md'), 'utf8');
  const section = page.split("### Replacing Debian's zookeeper")[1] ?? assert.fail('no section');
  return [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, script = '']) => script);
}

/** The reply to `srvr`; empty if no server listens. */
function srvr(sh: RootShell): Promise<string> {
  return sh('(exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && timeout 5 cat <&3) || true');
}

/** Waits until a server serves clients, and returns its version. */
function servingVersion(sh: RootShell): Promise<string> {
  let journal = '';
  const version = async (): Promise<string | undefined> => {
    journal = await sh('cat /run/journal');
    return /version: ([^,]*).*Mode: /s.exec(await srvr(sh))?.[1];
  };
  return until('a server serves', version, { detail: () => journal });
}
