import assert from 'node:assert/strict';
import { test } from 'node:test';
import { friendlyScript } from '../../../testing/friendly-script.ts';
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
The parent /x does not exist. Create it too with: create -p
/a has children. Delete them too with: deleteall /a
Unrecognized option: -z. Usage: ls [-l] [-s] [-w] [-R] [path]
An argument is missing. Usage: mv [-m message] path new-path
"/c" is one argument too many. Usage: mv [-m message] path new-path
The session has ended. Open a new one with: connect
`,
  );
  assert.match(
    await run('help cp'),
    /^cp \[-r\] \[-accept\] \[-m message\] path new-path\n -accept .*\n -m .*\n -r +Copy/,
  );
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

test('no argument and no quote is dropped', async (t) => {
  const { run, other } = await friendlyScript(t, { '/a': 'old', '/b': '' });
  assert.match(
    await run('set /a {"a": 1}'),
    /^"1}" is one argument too many. Put text with spaces/,
  );
  assert.match(await run('set /a "new'), /^A quote is not closed/);
  assert.match(await run('create /c two words'), /Put data with spaces in quotes.\n$/);
  for (const line of ['delete /a /b', 'delete /a 7', 'deleteall /a /b', 'get /a /b', 'ls /a /b']) {
    assert.match(await run(line), /^"(\/b|7)" is one argument too many. Usage/, line);
  }
  assert.equal(await run('get /a', 'ls /'), 'old\n[a, b, zookeeper]\n');
  assert.equal(await run(`set /a '{"a": 1}'`, `set /b it's`), '');
  assert.equal(Buffer.from((await other.getData('/a')).data ?? []).toString(), '{"a": 1}');
  assert.match(await run('get /b true'), /deprecated.*\nit's\n$/);
  assert.match(await run('history /a'), /For the changes of a znode, run: .* history \/a\n$/);
});

test('deleteall says how many znodes it has taken, and how to get them back', async (t) => {
  const { run, shell, client, other } = await friendlyScript(t, {
    '/a b': '',
    '/a b/c': '',
    '/a b/d': '',
  });
  assert.match(await run('deleteall "/a b"'), /^Deleted 3 znodes. To undo this: .* undo 0x\w+\n$/);
  await run('create /x "" world:anyone:cr', 'create -p /x/y/z');
  assert.match(
    await run('deleteall /x -b 1', 'ls /x/y'),
    /^The ACL .*does not allow this.*\n\[z\]/,
  );
  await run('create -p /busy/y/z');
  const multi = client.multi.bind(client);
  client.multi = async (operations) => {
    if (operations.length === 1 && operations[0]?.path === '/busy') await other.create('/busy/new');
    return multi(operations);
  };
  assert.match(
    await run('deleteall /busy -b 1'),
    /^Deleted 2 znodes\. To undo this: .* undo 0x\w+\.\.0x\w+@0x\w+\n\/busy has children/,
  );
  assert.equal(shell.exitCode, 1);
});

test('create -p makes persistent parents, and accepts an existing znode only without data', async (t) => {
  const { run, shell } = await friendlyScript(t);
  assert.equal(await run('create -p /a/b/c x', 'create -p /a/b'), 'Created /a/b/c\n');
  assert.equal(shell.exitCode, 0);
  assert.match(await run('create -p /a/b/c y'), /exists already/);
  assert.match(await run('create -p -e /a/b/c'), /exists already/);
  assert.equal(await run('create -p -s /q/n-', 'get /a/b/c'), 'Created /q/n-0000000000\nx\n');
});

test('after cd, paths, defaults, the prompt and Tab begin at that znode', async (t) => {
  const { run, shell, client } = await friendlyScript(t, { '/a': '', '/a/db': 'x', '/b': 'y' });
  assert.equal(await run('cd a/', 'ls', 'get db', 'get ../b', 'find'), '[db]\nx\ny\n/a\n/a/db\n');
  assert.equal(shell.prompt, 'orders zoo:2181 /a> ');
  const { commands, workingPath } = shell.dialect;
  assert.deepEqual((await completeLine('get ', client, commands, workingPath))[0], ['db']);
  assert.deepEqual((await completeLine('get ../b', client, commands, workingPath))[0], []);
  assert.deepEqual((await completeLine('ls ../z', client, commands, workingPath))[0], [
    '../zookeeper',
  ]);
  assert.match(await run('cd nope'), /^\/a\/nope does not exist/);
  assert.equal(await run('deleteall ""'), 'Path length must be > 0\n');
  assert.equal(await run('set db ../b', 'get db', 'cd', 'ls'), '../b\n[a, b, zookeeper]\n');
});

test('ls -l has a row for each child', async (t) => {
  const { run } = await friendlyScript(t, { '/a': '', '/a/db': 'xyz', '/a/db/url': '' });
  await run('set /a/db four', 'create -e /a/member');
  const rows = (await run('ls -l /a')).replace(/\d{4}-\S+Z/g, 'time').replace(/0x\w+/, 'id');
  assert.equal(
    rows.replace(/ +/g, ' '),
    'NAME CHILDREN BYTES VERSION MODIFIED OWNER\ndb 1 4 1 time -\nmember 0 0 0 time id\n',
  );
  assert.match(await run('ls -lR /a'), /^\/a\/db\/url /m);
});

test('Tab says how many names it leaves out', async (t) => {
  const names = Array.from({ length: 300 }, (_, at) => [`/n${100 + at}`, ''] as const);
  const { shell, client } = await friendlyScript(t, Object.fromEntries(names));
  const [words] = await completeLine('ls /n', client, shell.dialect.commands);
  assert.deepEqual([words.length, ...words.slice(-2)], [200, '/n298 and 100 more', '/n399']);
});
