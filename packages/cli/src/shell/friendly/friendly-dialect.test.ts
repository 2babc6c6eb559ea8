import assert from 'node:assert/strict';
import { test } from 'node:test';
import { friendlyScript } from '../../testing/friendly-script.ts';
import { completeLine } from '../completion.ts';

test('a mistyped command gets one line with the nearest one', async (t) => {
  const { run, shell } = await friendlyScript(t);
  const meanings = { gte: 'get', craete: 'create', getacl: 'getAcl', lss: 'ls', rmr: 'deleteall' };
  for (const [typed, meant] of Object.entries(meanings)) {
    assert.equal(await run(typed), `There is no command "${typed}". Did you mean "${meant}"?\n`);
  }
  assert.equal(await run('xyzzy'), 'There is no command "xyzzy". List all with: help\n');
  assert.equal(shell.exitCode, 127);
});

test('errors are plain sentences with a remedy', async (t) => {
  const { run } = await friendlyScript(t, { '/a': '', '/a/b': '' });
  assert.equal(
    await run(
      'stat /a/x',
      'create /x/y',
      'delete /a',
      'ls -z /',
      'mv /a',
      'mv /a /b /c',
      'close',
      'ls /',
    ),
    `/a/x does not exist. See its siblings with: ls /a
The parent /x does not exist. Create it first.
/a has children. Delete them too with: deleteall /a
Unrecognized option: -z. Usage: ls [-s] [-w] [-R] path
An argument is missing. Usage: mv path new-path
"/c" is one argument too many. Usage: mv path new-path
The session has ended. Open a new one with: connect
`,
  );
  assert.match(await run('help cp'), /^cp \[-r\] path new-path\n -r +Copy/);
});

test('the name in the prompt does not follow the shell to other servers', async (t) => {
  const { run, shell } = await friendlyScript(t);
  assert.equal(shell.prompt, 'orders zoo:2181> ');
  await run('connect a:1,b:2/app');
  assert.match(shell.prompt, /^a:1,…\/app /);
});

test('get indents JSON without changing a value, unless it is nested too deeply', async (t) => {
  const deep = '['.repeat(100) + ']'.repeat(100);
  const json = '{"id":72057773755072513,"1":[1.0,{ }],"id":"a\\",{"}';
  const { run } = await friendlyScript(t, { '/json': json, '/deep': deep, '/broken': '{"a":' });
  assert.equal(
    await run('get /json'),
    '{\n  "id": 72057773755072513,\n  "1": [\n    1.0,\n    {}\n  ],\n  "id": "a\\",{"\n}\n',
  );
  assert.equal(await run('get /deep', 'get /broken'), `${deep}\n{"a":\n`);
});

test('no command prints the control characters of names, data or ACLs', async (t) => {
  const name = '/a/\u202e';
  const { run, other, client, shell } = await friendlyScript(t, {
    '/a': '\x1b]0;title\x07\x9b2J',
    [name]: '{"\u202e":1}',
    '/a/text': 'safe\rforged',
    '/b': '',
    '/b/text': '',
  });
  await other.create(`${name}/lock-`, '\x1b[2J', { mode: 'ephemeralSequential', protection: true });
  await run('setAcl /a/text world:anyone:cdrwa,digest:\x1b[2J:hash:r');
  const lines = [
    `get -w ${name}`,
    `set ${name} x`,
    `delete ${name}`,
    'get /a/text',
    'getAcl /a/text',
    'ls /a',
    'ls -R /a',
    'tree',
    'find',
    'diff /a /b',
    'export /a',
    'locks',
    'sessions',
    '\x1b[2J',
  ];
  const control = /[^\P{Cc}\n]|\u202e/u;
  for (const line of lines) {
    const output = await run(line);
    assert.match(output, /\\u(202e|001b|000d)/, line);
    assert.doesNotMatch(output, control, line);
  }
  assert.match(await run('get /a'), /1b 5d 30/);
  assert.doesNotMatch(await run('get /a'), control);
  assert.deepEqual((await completeLine('ls /a/', client, shell.dialect.commands))[0], ['/a/text']);
});

test('tree and find walk a subtree, and report its unreadable parts', async (t) => {
  const { run } = await friendlyScript(t, { '/a': '', '/a/db': 'x', '/a/db/url': 'db1' });
  await run('create -e /a/member', 'create /a/secret db1 world:anyone:c');
  const skipped = 'Skipped the content of 1 znode that you cannot read.\n';
  assert.equal(
    await run('tree /a'),
    `/a
├── db  1 byte
│   └── url  3 bytes
├── member  ephemeral
└── secret  no permission
${skipped}5 znodes
`,
  );
  assert.equal(await run('tree -L 0 /a'), '/a  3 child znodes\n1 znode\n');
  assert.equal(await run('find /a -name *e*e*'), `/a/member\n/a/secret\n${skipped}`);
  assert.equal(await run('find -data db1'), `/a/db/url\n${skipped}`);
  assert.equal(await run('find -e'), `/a/member\n${skipped}`);
  assert.equal(await run('find /a/db -name db*b'), 'No znode in /a/db matches.\n');
});

test('an interrupted command stops before it writes', async (t) => {
  const { run, shell } = await friendlyScript(t, { '/a': '' });
  for (const line of ['tree', 'deleteall /a', 'mv /a /b']) {
    const output = run(line);
    shell.interrupt();
    assert.equal(await output, 'Interrupted.\n');
  }
  assert.equal(await run('ls /'), '[a, zookeeper]\n');
});

test('every argument is completed by its kind', async (t) => {
  const { run, shell, client, file } = await friendlyScript(t, { '/a b': '', '/a b/c': '' });
  await run(`export / "${file}"`);
  const complete = async (line: string) =>
    (await completeLine(line, client, shell.dialect.commands))[0];
  assert.deepEqual(await complete('cp -r /x '), ['"/a b"', '"/zookeeper"']);
  assert.deepEqual(await complete('tree -L 2 "/a '), ['"/a b"']);
  assert.deepEqual(await complete('get "/a b"'), ['"/a b/c"']);
  assert.deepEqual(await complete('find -name '), []);
  assert.deepEqual(await complete('help tr'), ['tree ']);
  assert.deepEqual(await complete(`import -n /x ${file.slice(0, -3)}`), [file]);
});
