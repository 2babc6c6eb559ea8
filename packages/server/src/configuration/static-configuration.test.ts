import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { moveMembersToDynamicFile } from './static-configuration.ts';

const before = `# Ours
dataDir=/data
clientPort=2181
clientPortAddress 127.0.0.1

# Members
server.1=a:2888:3888
server.2=\\
  b:2888:3888
group.1=1:2
weight.1=3
peerType=observer
tickTime=500
`;

test('members are removed from zoo.cfg, and all other lines stay in place', (t) => {
  const path = join(temporaryDirectory(t), 'zoo.cfg');
  writeFileSync(path, before);
  moveMembersToDynamicFile(path, '/etc/zoo.cfg.dynamic.100000003', []);
  const kept = `# Ours
dataDir=/data
clientPort=2181
clientPortAddress 127.0.0.1

# Members

tickTime=500
dynamicConfigFile=/etc/zoo.cfg.dynamic.100000003
`;
  assert.equal(readFileSync(path, 'latin1'), kept);
  assert.equal(readFileSync(`${path}.bak`, 'latin1'), before);

  moveMembersToDynamicFile(path, '/etc/zoo.cfg.dynamic.200000001', ['client']);
  assert.equal(readFileSync(`${path}.bak`, 'latin1'), before);
  assert.equal(
    readFileSync(path, 'latin1'),
    `# Ours
dataDir=/data

# Members

tickTime=500
dynamicConfigFile=/etc/zoo.cfg.dynamic.200000001
`,
  );
});

test('a private zoo.cfg stays private, and so does its backup', (t) => {
  const path = join(temporaryDirectory(t), 'zoo.cfg');
  writeFileSync(path, before, { mode: 0o600 });
  moveMembersToDynamicFile(path, '/etc/zoo.cfg.dynamic.100000003', []);
  for (const file of [path, `${path}.bak`]) assert.equal(statSync(file).mode & 0o777, 0o600);
});
