import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { DataDirectoryLock } from './data-directory-lock.ts';
import { type LockEnvironment, lockEnvironmentOf } from './lock-environment.ts';

const lockModule = new URL('./data-directory-lock.ts', import.meta.url).href;
const isLinux = process.platform === 'linux';
const hasFlock = isLinux && spawnSync('flock', ['--version']).status === 0;

/** A process that tries to lock a directory, prints the result, and runs until its input ends. */
interface Contender {
  readonly child: ChildProcess;
  /** `taken`, or the name of the error and its message. */
  readonly answer: Promise<string>;
  readonly exited: Promise<void>;
}

/** @param wrapper a command that runs node, for example in another namespace */
function contend(t: TestContext, directory: string, wrapper: readonly string[] = []): Contender {
  const program = `
    const { DataDirectoryLock } = await import(${JSON.stringify(lockModule)});
    try {
      await DataDirectoryLock.acquire(${JSON.stringify(directory)});
      process.stdout.write('taken\\n');
    } catch (error) {
      process.stdout.write(error.name + ': ' + error.message + '\\n');
    }
    process.stdin.resume();
    process.stdin.on('end', () => process.exit(0));
  `;
  const command = [...wrapper, process.execPath, '--input-type=module', '-e', program];
  const child = spawn(command[0] as string, command.slice(1), {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  t.after(() => child.kill('SIGKILL'));
  const answer = new Promise<string>((resolve) => {
    child.stdout.once('data', (text: Buffer) => resolve(text.toString().trim()));
    child.once('exit', (code, signal) => resolve(`ended: ${signal ?? code}`));
  });
  return { child, answer, exited: new Promise((resolve) => child.once('exit', () => resolve())) };
}

/** Runs a command in a container that shares only files, and kills it with the wrapper. */
const container = ['unshare', '--pid', '--net', '--uts', '--fork', '--kill-child', '--mount-proc'];

/** Registers a test that needs privileges. It is only skipped without PEERS=required. */
function privilegedTest(name: string, fn: (t: TestContext) => Promise<void>): void {
  const [command, ...options] = container as [string, ...string[]];
  const isAllowed = isLinux && spawnSync(command, [...options, 'true']).status === 0;
  const isRequired = process.env.PEERS === 'required';
  const skip = isAllowed || isRequired ? false : 'this user cannot create namespaces (unshare)';
  void test(name, { skip }, fn);
}

async function takeAndRelease(directory: string, environment?: LockEnvironment): Promise<void> {
  const lock = await DataDirectoryLock.acquire(directory, {}, environment);
  lock.release();
}

function lockFiles(directory: string): readonly string[] {
  return readdirSync(directory).filter((name) => name.startsWith('meerkat.lock'));
}

test('a directory stays locked until the lock is released', async (t) => {
  const directory = temporaryDirectory(t);
  const lock = await DataDirectoryLock.acquire(directory);
  await assert.rejects(DataDirectoryLock.acquire(directory), {
    name: 'DirectoryLockedError',
    message: `Cannot use the data directory ${directory}: the server with process id ${process.pid} uses it; stop that server, or change dataDir`,
  });
  lock.release();
  lock.release();
  assert.deepEqual(readdirSync(directory), []);
  await takeAndRelease(directory);
});

test('a directory is locked for other processes until its owner is killed', async (t) => {
  const directory = temporaryDirectory(t);
  const first = contend(t, directory);
  assert.equal(await first.answer, 'taken');
  await assert.rejects(DataDirectoryLock.acquire(directory), { name: 'DirectoryLockedError' });
  first.child.kill('SIGKILL');
  await first.exited;
  assert.equal(lockFiles(directory).length, 1);
  await takeAndRelease(directory);
  assert.deepEqual(readdirSync(directory), []);
});

test('a suspended process keeps its lock', {
  skip: !isLinux && 'Linux only',
}, async (t) => {
  const directory = temporaryDirectory(t);
  const first = contend(t, directory);
  assert.equal(await first.answer, 'taken');
  first.child.kill('SIGSTOP');
  const environment = { ...lockEnvironmentOf(directory), replyTimeoutMs: 1 };
  await assert.rejects(DataDirectoryLock.acquire(directory, {}, environment), {
    message: hasFlock
      ? new RegExp(`process id ${first.child.pid} uses it;`)
      : /another server uses it;/,
  });
});

test('a zombie process does not keep its lock', { skip: !isLinux && 'needs /proc' }, async (t) => {
  const directory = temporaryDirectory(t);
  // Like process 1 of many containers, the shell never waits for the server.
  const program = `const { DataDirectoryLock } = await import(${JSON.stringify(lockModule)});
    await DataDirectoryLock.acquire(process.argv[1]);
    process.stdout.write(process.pid + '\\n');
    setInterval(() => {}, 1000);`;
  const parent = spawn(
    'sh',
    [
      '-c',
      '"$0" --input-type=module -e "$1" "$2" & exec tail -f /dev/null',
      process.execPath,
      program,
      directory,
    ],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  t.after(() => parent.kill('SIGKILL'));
  const pid = await new Promise<number>((resolve) => {
    parent.stdout.once('data', (text: Buffer) => resolve(Number(text)));
  });
  process.kill(pid, 'SIGKILL');
  // The process state follows the name of the program.
  while (!/\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'latin1'))) await nextTurn();
  await takeAndRelease(directory);
});

test('only one of several processes that start together gets the lock', async (t) => {
  const directory = temporaryDirectory(t);
  const contenders = [1, 2, 3].map(() => contend(t, directory));
  const answers = await Promise.all(contenders.map(({ answer }) => answer));
  assert.equal(answers.filter((answer) => answer === 'taken').length, 1, answers.join('\n'));
});

privilegedTest('a lock works across containers that share only the directory', async (t) => {
  const directory = temporaryDirectory(t);
  const first = contend(t, directory, container);
  assert.equal(await first.answer, 'taken');
  // Both have process id 1, and one host name.
  assert.match(await contend(t, directory, container).answer, /server with process id 1 uses it/);
  await assert.rejects(DataDirectoryLock.acquire(directory), { name: 'DirectoryLockedError' });
  first.child.kill('SIGKILL');
  await first.exited;
  assert.equal(await contend(t, directory, container).answer, 'taken');
});

privilegedTest('only one of several containers that start together gets the lock', async (t) => {
  const directory = temporaryDirectory(t);
  const contenders = [1, 2, 3, 4].map(() => contend(t, directory, container));
  const answers = await Promise.all(contenders.map(({ answer }) => answer));
  assert.equal(answers.filter((answer) => answer === 'taken').length, 1, answers.join('\n'));
});

/** Runs a command with a read-only parent directory; `mode` is that of the directory itself. */
function withReadOnlyParent(directory: string, mode: 'ro' | 'rw'): readonly string[] {
  const script = `set -e
    mount --bind "$1" "$1"
    mount --bind "$1/data" "$1/data"
    mount -o remount,bind,ro "$1"
    mount -o remount,bind,${mode} "$1/data"
    shift
    exec "$@"`;
  return ['unshare', '--mount', 'sh', '-c', script, 'sh', directory];
}

privilegedTest('a directory can be locked if only its parent is read-only', async (t) => {
  const parent = temporaryDirectory(t);
  const directory = join(parent, 'data');
  mkdirSync(directory);
  const writable = contend(t, directory, withReadOnlyParent(parent, 'rw'));
  assert.equal(await writable.answer, 'taken');
  writable.child.stdin?.end();
  await writable.exited;
  assert.match(
    await contend(t, directory, withReadOnlyParent(parent, 'ro')).answer,
    /^Error: EROFS/,
  );
});

test('a copy of a locked directory is not locked', {
  skip: !isLinux && 'uses cp -a',
}, async (t) => {
  const directory = temporaryDirectory(t);
  const original = join(directory, 'original');
  mkdirSync(original);
  const lock = await DataDirectoryLock.acquire(original);
  t.after(() => lock.release());
  assert.equal(spawnSync('cp', ['-a', original, join(directory, 'copy')]).status, 0);
  assert.equal(lockFiles(join(directory, 'copy')).length, 1);
  await takeAndRelease(join(directory, 'copy'));
});

test('with flock, the directory has only plain files, and a server that ended is not waited for', {
  skip: !hasFlock && 'needs flock',
}, async (t) => {
  const directory = temporaryDirectory(t);
  const owner = contend(t, directory);
  assert.equal(await owner.answer, 'taken');
  const [name = '', ...more] = readdirSync(directory);
  assert.deepEqual(more, []);
  assert.match(
    readFileSync(join(directory, name), 'utf8'),
    new RegExp(`"pid":${owner.child.pid},`),
  );
  owner.child.kill('SIGKILL');
  await owner.exited;
  const onWait = (): void => assert.fail('the flock proves that the owner has ended');
  (await DataDirectoryLock.acquire(directory, { onWait })).release();
  assert.deepEqual(readdirSync(directory), []);
});

test('servers with flock and with sockets respect the locks of each other', {
  skip: !hasFlock && 'needs flock',
}, async (t) => {
  const directory = temporaryDirectory(t);
  const local = lockEnvironmentOf(directory);
  const withFlock = { ...local, hasAbstractNames: false, heartbeatMs: 1, staleMs: longMs };
  const withSocket = { ...withFlock, hasFlock: false };
  for (const [first, second] of [
    [withFlock, withSocket],
    [withSocket, withFlock],
    [withSocket, withSocket],
    [withFlock, { ...withFlock, replyTimeoutMs: 1 }],
  ]) {
    const lock = await DataDirectoryLock.acquire(directory, {}, first);
    await assert.rejects(takeAndRelease(directory, second), { name: 'DirectoryLockedError' });
    lock.release();
    await takeAndRelease(directory, second);
  }
});

test('a script that runs the server under flock does not lock it out', {
  skip: !hasFlock && 'needs flock',
}, async (t) => {
  const directory = temporaryDirectory(t);
  const { child, answer } = contend(t, directory, ['flock', directory]);
  assert.equal(await answer, 'taken');
  child.stdin?.end();
});

test('lock files of earlier versions and of killed servers are removed', async (t) => {
  const directory = temporaryDirectory(t);
  for (const text of [`{"pid":${process.pid},"started":"1","boot":""}`, '{"pid":', 'null', '']) {
    writeFileSync(join(directory, 'meerkat.lock'), text);
    writeFileSync(join(directory, 'meerkat.lock-new.0123'), text);
    await takeAndRelease(directory);
    assert.deepEqual(readdirSync(directory), []);
  }
});

test('a directory whose path is too long for a socket can be locked', async (t) => {
  const directory = join(temporaryDirectory(t), 'x'.repeat(120));
  mkdirSync(directory);
  const withSocket = { ...lockEnvironmentOf(directory), hasFlock: false };
  const lock = await DataDirectoryLock.acquire(directory, {}, withSocket);
  assert.match(await contend(t, directory).answer, /uses it/);
  lock.release();
  assert.deepEqual(readdirSync(directory), []);
});

test('a server without free file descriptors keeps its lock', {
  skip: !isLinux && 'needs ulimit',
}, async (t) => {
  const directory = temporaryDirectory(t);
  const useUp = `import fs from 'node:fs';
    process.on('exit', (code) => fs.writeSync(1, 'ended: ' + code));
    const { DataDirectoryLock } = await import(process.argv[1]);
    await DataDirectoryLock.acquire(process.argv[2]);
    try { for (;;) fs.openSync('/dev/null'); } catch { fs.writeSync(1, 'full'); }
    setInterval(() => {}, 1000);`;
  const script = 'ulimit -n 60; exec "$@"';
  const command = [process.execPath, '--input-type=module', '-e', useUp, lockModule, directory];
  const child = spawn('/bin/sh', ['-c', script, 'sh', ...command], {
    stdio: ['ignore', 'pipe', 'inherit'],
    // Without the program flock, the claim is a socket.
    env: { PATH: directory },
  });
  t.after(() => child.kill('SIGKILL'));
  const said = await new Promise<string>((resolve) => {
    child.stdout.once('data', (text: Buffer) => resolve(text.toString()));
  });
  assert.equal(said, 'full');
  // As in another container, the abstract name is not visible. The process closes each connection.
  const environment = { ...lockEnvironmentOf(directory), hasAbstractNames: false };
  for (let attempt = 0; attempt < 2; attempt++) {
    await assert.rejects(DataDirectoryLock.acquire(directory, {}, environment), {
      name: 'DirectoryLockedError',
    });
  }
  assert.equal(child.exitCode, null);
});

test('on a local file system, a claim from before the last boot is stale immediately', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'meerkat.lock.another-boot.0123'), '');
  let waits = 0;
  const lock = await DataDirectoryLock.acquire(directory, { onWait: () => waits++ });
  assert.equal(waits, 0);
  lock.release();
  assert.deepEqual(readdirSync(directory), []);
});

/** A machine that shares only the file system with others. */
function machine(kernel: string, staleMs: number): LockEnvironment {
  const environment = { kernel, isShared: true, hasAbstractNames: false, hasSockets: false };
  return { ...environment, hasFlock: false, replyTimeoutMs: 1, heartbeatMs: 1, staleMs };
}

const longMs = 3_600_000;

test('a server on another machine keeps its lock while it touches its claim', async (t) => {
  const directory = temporaryDirectory(t);
  const lock = await DataDirectoryLock.acquire(directory, {}, machine('a', longMs));
  let waits = 0;
  await assert.rejects(
    DataDirectoryLock.acquire(directory, { onWait: () => waits++ }, machine('b', longMs)),
    { message: /: another server uses it;/ },
  );
  assert.equal(waits, 1);
  lock.release();
  await takeAndRelease(directory, machine('b', longMs));
});

test('a machine that exports a directory and one that mounts it respect the locks of each other', async (t) => {
  const exporting = {
    ...machine('a', longMs),
    isShared: false,
    hasSockets: process.platform !== 'win32',
  };
  const mounting = machine('b', longMs);
  for (const [first, second] of [
    [exporting, mounting],
    [mounting, exporting],
  ]) {
    const directory = temporaryDirectory(t);
    const lock = await DataDirectoryLock.acquire(directory, {}, first);
    await assert.rejects(takeAndRelease(directory, second), { name: 'DirectoryLockedError' });
    lock.release();
  }
});

test('the lock of a stopped server on another machine becomes stale after some time', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'meerkat.lock.a.0123'), '');
  await takeAndRelease(directory, machine('b', 20));
  assert.deepEqual(readdirSync(directory), []);
});

test('a server is notified when another machine has taken its lock', async (t) => {
  const directory = temporaryDirectory(t);
  // The lock does not keep the process alive.
  const alive = setInterval(() => {}, longMs);
  t.after(() => clearInterval(alive));
  await new Promise<void>((resolve, reject) => {
    DataDirectoryLock.acquire(directory, { onLost: resolve }, machine('a', longMs)).then((lock) => {
      t.after(() => lock.release());
      writeFileSync(join(directory, 'meerkat.lock.b.0123'), '');
      rmSync(join(directory, lockFiles(directory).find((name) => name.includes('.a.')) as string));
    }, reject);
  });
});

test('a server creates a claim again that was deleted by hand', async (t) => {
  const directory = temporaryDirectory(t);
  const onLost = (): void => assert.fail('no other server has the lock');
  const lock = await DataDirectoryLock.acquire(directory, { onLost }, machine('a', longMs));
  for (const name of readdirSync(directory)) rmSync(join(directory, name));
  while (readdirSync(directory).length === 0) await nextTurn();
  lock.release();
  assert.deepEqual(readdirSync(directory), []);
});
