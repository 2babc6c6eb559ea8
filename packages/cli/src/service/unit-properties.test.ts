import assert from 'node:assert/strict';
import { test } from 'node:test';
import { useVariables } from './as-service.ts';
import { confinementOf } from './service.ts';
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

test('root takes only the variables for the store from the service', () => {
  const text = 'AWS_REGION=a\nAWS_ACCESS_KEY_ID=b\nhttps_proxy=c\nLD_PRELOAD=d\nNODE_OPTIONS=e';
  const environment = { AWS_REGION: 'own' };
  useVariables(parse('', { '/etc/meerkat/backup.env': text }), environment);
  assert.deepEqual(environment, { AWS_REGION: 'own', AWS_ACCESS_KEY_ID: 'b', https_proxy: 'c' });
});
