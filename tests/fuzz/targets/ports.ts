/** Targets behind real sockets. All inputs of a run go to one server, each on a new connection. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { goldenFrames } from '#packages/protocol/src/testing/golden.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import type { Target } from '../target.ts';

/** The first bytes on the client port: four-letter words, handshakes, other protocols. */
export async function clientPort(): Promise<Target> {
  const { readConfigurationFile, silentLog, startServer } = await import('@meerkat/server');
  const directory = temporaryDirectory('fuzz');
  const file = join(directory, 'zoo.cfg');
  const lines = ['clientPort=0', 'clientPortAddress=127.0.0.1', '4lw.commands.whitelist=*'];
  writeFileSync(
    file,
    [...lines, `dataDir=${directory}`, 'forceSync=no', 'admin.enableServer=false'].join('\n'),
  );
  const errors: unknown[] = [];
  const onError = (...line: unknown[]): void => void errors.push(line);
  const server = await startServer(readConfigurationFile(file).config, {
    ...silentLog,
    error: onError,
    fatal: onError,
    warnRateLimited(kind, ...line) {
      if (kind === 'word-failed') onError(...line);
    },
  });
  const words =
    'conf cons crst dirs dump envi gtmk isro mntr ruok srst srvr stat wchs stmk12345678';
  const handshake = Buffer.from(goldenFrames('kazoo')[0]?.hex ?? '', 'hex').toString('latin1');
  return {
    seeds: words.split(' ').map((word) => Buffer.from(word)),
    words: ['hash', 'wchc', 'wchp', '\xff\xf4\xff\xfd', '\x16\x03\x01', handshake],
    async run(input) {
      const answer = await exchange(server.port, input);
      assert.deepEqual(errors.splice(0), []);
      if (input.indexOf('ruok') === 0) assert.equal(answer, 'imok');
      return answer !== '';
    },
    close: () => server.close(),
  };
}

/** HTTP requests to the control port of `meerkat test-server`. */
export async function controlPort(): Promise<Target> {
  const { ControlServer } = await import(
    '#packages/cli/src/commands/test-server/control-server.ts'
  );
  // The real ensemble would carry out `/kill` or `/advance-time` and change all later inputs.
  const status: Record<string | symbol, unknown> = { connectString: '', members: [] };
  const ensemble = new Proxy(status, { get: (_, name) => status[name] ?? (() => []) });
  const server = new ControlServer(ensemble as never, () => {});
  const port = await server.listen(0);
  const post = (path: string, body: string): string =>
    `POST ${path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  return {
    seeds: [
      'GET /status HTTP/1.0\r\n\r\n',
      'POST /heal HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n',
      post('/kill', '{"member":0}'),
      post('/partition', '{"groups":[[0,"clients"],[1,2]]}'),
      post('/expire-session', '{"session":"0x10000abcd0000"}'),
      post('/advance-time', '{"ms":100}'),
    ].map((request) => Buffer.from(request)),
    words: ['Origin: a\r\n', 'Expect: 100-continue\r\n', 'http://', '/stop', 'CONNECT'],
    async run(input) {
      const answer = await exchange(port, input);
      assert.match(answer, /^(HTTP\/1\.1 [124]\d\d |$)/);
      return answer.startsWith('HTTP/1.1 200');
    },
    close: () => server.close(),
  };
}

/** Sends the input and its end, and returns all that arrives until the server closes. */
function exchange(port: number, input: Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    let answer = '';
    // A server drops the handshake of a client that has left before the accept.
    const endLater = (): void => void setImmediate(() => setImmediate(() => socket.end()));
    const socket = connect(port, '127.0.0.1')
      .on('data', (bytes) => (answer += bytes.toString('latin1')))
      .on('error', (error: NodeJS.ErrnoException) => {
        if (error.syscall === 'connect') reject(error);
      })
      .on('close', () => resolve(answer));
    socket.write(input, endLater);
  });
}
