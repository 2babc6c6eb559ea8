import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { useVariables } from './as-service.ts';
import { readEnvironmentFiles } from './environment-files.ts';
import { confinementOf, remedyFor } from './service.ts';
import { parseService } from './unit-properties.ts';

const options = { skip: process.platform !== 'linux' };

/** The unit of the Debian package, in the form of `systemctl show`. */
const shown = `ExecStart={ path=/usr/bin/meerkat ; argv[]=/usr/bin/meerkat server $MEERKAT_OPTS \${ZOOCFG} ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }
Environment=ZOOCFG=/etc/meerkat/zoo.cfg
EnvironmentFiles=/etc/default/meerkat (ignore_errors=yes)
EnvironmentFiles=/etc/meerkat/backup.env (ignore_errors=yes)
WorkingDirectory=
User=zookeeper
Group=zookeeper
ReadWritePaths=-/etc/meerkat -/etc/zookeeper
ProtectHome=yes
ProtectSystem=full
StateDirectory=meerkat
FragmentPath=/lib/systemd/system/meerkat.service
`;

function parse(lines: string, files: Record<string, string> = {}) {
  return parseService(shown + lines, (path) => files[path] ?? '');
}

test('the options are those that reach the command line of the server', options, () => {
  const inUnit = 'Environment="MEERKAT_OPTS=-Da=1 --log-level warn -D b=x=y"\n';
  assert.deepEqual(Object.fromEntries(parse(inUnit).options), { a: '1', b: 'x=y' });
  const files = {
    '/etc/default/meerkat': `JVMFLAGS=-Dd=1\r\nMEERKAT_OPTS="'-Dc=CN=a b' \\\n --define=e=\\"f g\\""\r\n`,
    '/etc/later': 'MEERKAT_OPTS=-Dh=1',
  };
  assert.deepEqual(Object.fromEntries(parse(inUnit, files).options), { c: 'CN=a b', e: 'f g' });
  const later = parse('EnvironmentFiles=/etc/later (ignore_errors=no)', files);
  assert.deepEqual([...later.options.keys()], ['h']);
});

test('the zoo.cfg is found wherever it is named, but not always changeable', options, () => {
  const fileOf = (...args: Parameters<typeof parse>) => {
    const { file, isFileChangeable } = parse(...args);
    return [file, isFileChangeable];
  };
  assert.deepEqual(fileOf('Environment=ZOOCFG=/a'), ['/a', true]);
  assert.deepEqual(fileOf('', { '/etc/default/meerkat': 'ZOOCFG = "/a b" ' }), ['/a b', true]);
  assert.deepEqual(fileOf('', { '/etc/meerkat/backup.env': 'ZOOCFG=/a' }), ['/a', false]);
  assert.deepEqual(fileOf('ExecStart=meerkat server a\nWorkingDirectory=/srv'), ['/srv/a', false]);
});

test('a unit without a user runs as root', () => {
  assert.deepEqual(parse('User=\nGroup=').account, { user: 'root', group: '' });
});

test('a path is confined only as far as the unit says', options, () => {
  const paths = ['/usr/local/zk/data', '/usr/local/zk2', '/home/zk', '/srv/zk', '/var/lib/meerkat'];
  const confined = (lines: string) => paths.map((path) => confinementOf(parse(lines), path)).join();
  assert.equal(confined(''), 'readOnly,readOnly,hidden,,');
  assert.equal(confined('ReadWritePaths=-/usr/local/zk/ /home/zk'), ',readOnly,hidden,,');
  assert.equal(confined('ProtectSystem=no\nProtectHome=no'), ',,,,');
  assert.equal(
    confined('ProtectSystem=strict\nProtectHome=tmpfs\nBindPaths=/home/zk:/home/zk:rbind'),
    'readOnly,readOnly,,readOnly,',
  );
});

/** How the usual unit with further lines confines a path, and what that needs. */
function check(path: string, ...lines: string[]): string {
  const service = parse(lines.join('\n'));
  return [confinementOf(service, path) ?? 'writable', remedyFor(service, path) ?? []]
    .flat()
    .join(': ');
}

test('the innermost of ReadOnlyPaths and ReadWritePaths decides', options, () => {
  const lines = ['ReadOnlyPaths=-/srv /srv/a/b', 'ReadWritePaths=/srv/a'];
  assert.equal(check('/srv/zk', ...lines), 'readOnly');
  assert.equal(check('/srv/a/zk', ...lines), 'writable');
  assert.equal(check('/srv/a/b/zk', ...lines), 'readOnly');
  assert.equal(check('/usr/zk', 'ReadWritePaths=/'), 'readOnly');
});

test('ReadWritePaths does not help against a read-only mount of the same path', options, () => {
  const outcome = (line: string) => check('/srv/zk', line, 'ReadWritePaths=/srv/zk');
  assert.equal(outcome('ReadOnlyPaths=/srv/zk/'), 'readOnly: take /srv/zk/ out of ReadOnlyPaths');
  assert.equal(
    outcome('BindReadOnlyPaths=/mnt/zk:/srv/zk:rbind'),
    'readOnly: take /srv/zk out of BindReadOnlyPaths',
  );
});

test('nothing reveals a path below InaccessiblePaths or ProtectHome=yes', options, () => {
  const exceptions = ['ReadWritePaths=/srv/zk /home/zk', 'BindPaths=/srv/zk /home/zk'];
  assert.equal(
    check('/srv/zk', 'InaccessiblePaths=-+/srv', ...exceptions),
    'hidden: take /srv out of InaccessiblePaths',
  );
  assert.equal(check('/home/zk', ...exceptions), 'hidden: add ProtectHome=no below [Service]');
});

test('only a bind mount reveals a path below a temporary file system', options, () => {
  const outcome = (line: string) => check('/srv/zk/data', 'TemporaryFileSystem=/srv:ro', line);
  assert.equal(outcome('ReadWritePaths=/srv/zk'), 'hidden: take /srv out of TemporaryFileSystem');
  assert.equal(outcome('BindPaths=-/srv/zk'), 'writable');
  assert.equal(outcome('BindReadOnlyPaths=/srv/zk'), 'readOnly');
  assert.equal(check('/tmp/zk', 'PrivateTmp=yes'), 'hidden: add PrivateTmp=no below [Service]');
});

test('the directories that systemd creates for the service are writable', options, () => {
  const lines = ['ProtectSystem=strict', 'StateDirectory=zk/a zk/b:link', 'LogsDirectory=zk'];
  for (const path of ['/var/lib/meerkat', '/var/lib/zk/a', '/var/lib/zk/b', '/var/log/zk/tx']) {
    assert.equal(check(path, ...lines), 'writable');
  }
  assert.equal(check('/var/lib/zk', ...lines), 'readOnly');
  assert.equal(check('/var/lib/meerkat', 'TemporaryFileSystem=/var'), 'writable');
});

test('an EnvironmentFile with wildcards stands for its files, in their order', options, (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'meerkat-unit-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const name of ['d/2.env', 'd/1.env', 'd/.3.env', 'd/4-env', 'd/5.env/a', 'e/1.env']) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), `ZOOCFG=/${name}`);
  }
  const read = (pattern: string) => readEnvironmentFiles(join(folder, pattern)).match(/\/.*/g);
  assert.deepEqual(read('d/*.env'), ['/d/1.env', '/d/2.env']);
  assert.deepEqual(read('?/1.env'), ['/d/1.env', '/e/1.env']);
  assert.deepEqual(read('[a-d]/[!1]?env'), ['/d/2.env', '/d/4-env']);
  assert.deepEqual([read('missing/*'), read('missing'), read('d/[')], [null, null, null]);
  const unit = `ExecStart=meerkat server \${ZOOCFG}\nEnvironmentFiles=${folder}/d/*.env (ignore_errors=no)`;
  assert.equal(parseService(unit, readEnvironmentFiles).file, '/d/2.env');
});

test('an EnvironmentFile may have comments in Latin-1, but no such values', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'meerkat-environment-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'env');
  writeFileSync(path, '# ä\r\n; ä\r\nA=1\r\n', 'latin1');
  assert.match(readEnvironmentFiles(path), /^A=1$/m);
  writeFileSync(path, 'A=1\nB=ä\n', 'latin1');
  const message = `Cannot read ${path}: line 2 is not in UTF-8; save the file as UTF-8`;
  assert.throws(() => readEnvironmentFiles(path), { message });
});

test('root takes only the variables for the store from the service', () => {
  const text = 'AWS_REGION=a\nAWS_ACCESS_KEY_ID=b\nhttps_proxy=c\nLD_PRELOAD=d\nNODE_OPTIONS=e';
  const environment = { AWS_REGION: 'own' };
  useVariables(parse('', { '/etc/meerkat/backup.env': text }), true, environment);
  assert.deepEqual(environment, { AWS_REGION: 'own', AWS_ACCESS_KEY_ID: 'b', https_proxy: 'c' });
});

const asRoot = { skip: process.geteuid?.() !== 0 && 'it needs root' };

test('root takes no profile of AWS that another account can choose or create', asRoot, (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'profiles-'));
  t.after(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o755);
  const [file, profiles] = [join(folder, 'backup.env'), join(folder, 'profiles')];
  writeFileSync(file, `AWS_CONFIG_FILE=${profiles}\nAWS_PROFILE=a\nAWS_REGION=b`);
  const taken = (keepsRoot: boolean): string[] => {
    const environment = {};
    const service = parseService(`EnvironmentFile=${folder}/*.env`, readEnvironmentFiles);
    useVariables(service, keepsRoot, environment);
    return Object.keys(environment);
  };
  assert.deepEqual(taken(true), ['AWS_PROFILE', 'AWS_REGION']);
  writeFileSync(profiles, '');
  assert.equal(taken(true).length, 3);
  chownSync(file, 65_534, 65_534);
  assert.deepEqual(taken(true), ['AWS_REGION']);
  assert.equal(taken(false).length, 3);
});
