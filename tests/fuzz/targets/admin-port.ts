import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readConfigurationFile, silentLog, startServer } from '@meerkat/server';
import { openRaw } from '../../support/admin/raw-connection.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import type { Target } from '../target.ts';

/** HTTP requests to the admin server. All inputs of a run go to one server. */
export async function adminPort(): Promise<Target> {
  const directory = temporaryDirectory('fuzz');
  const file = join(directory, 'zoo.cfg');
  writeFileSync(file, [...settings, `dataDir=${directory}`].join('\n'));
  const errors: unknown[] = [];
  const onError = (...line: unknown[]): void => void errors.push(line);
  const server = await startServer(readConfigurationFile(file).config, {
    ...silentLog,
    error: onError,
    fatal: onError,
    warnRateLimited(_kind, message, fields) {
      if (message.includes('internal error')) onError(message, fields);
    },
  });
  const url = (await server.consoleUrl) ?? '';
  // The first request loads the routes, which must not count as a slow input.
  await statusLine(url, seed('GET /commands'));
  return {
    seeds,
    words: [
      '%00',
      '%2f',
      '%ff',
      '/..',
      '__proto__',
      'constructor',
      'Origin: a\r\n',
      'null',
      '1e99',
      // A standalone server refuses this route, so it has no seed.
      'POST /api/v1/cluster/step-down',
    ],
    async run(input) {
      const line = await statusLine(url, input);
      assert.deepEqual(errors.splice(0), []);
      assert.match(line, /^(HTTP\/1\.1 [1-4]\d\d |$)/);
      return line.startsWith('HTTP/1.1 2');
    },
    close: () => server.close(),
  };
}

const settings = [
  'clientPort=0',
  'clientPortAddress=127.0.0.1',
  'forceSync=no',
  'admin.serverPort=0',
  'admin.writes=open',
  'IPAuthenticationProvider.usexforwardedfor=true',
];

const json = 'Content-Type: application/json';

const seeds = [
  seed('GET /health/ready?accept=read-only'),
  seed('GET /commands/stmk?traceMask=306', ['X-Forwarded-For: 10.0.0.7, ::1']),
  seed('GET /api/v1/words/srvr', ['Cookie: a=b']),
  seed('GET /api/v1/znodes/zookeeper?children&limit=10&prefix=q&after=a&stat'),
  seed('GET /api/v1/past/znodes/zookeeper?at=0x0&children&stat'),
  seed(
    'POST /api/v1/copy?from=/zookeeper/quota&to=/q&dryRun',
    [json, 'Meerkat-Job: 0123456789abcdef'],
    '{}',
  ),
  seed('GET /api/v1/changes?path=/zookeeper&from=0x1&limit=5&fold'),
  seed('GET /api/v1/revisions?path=/&recursive&fold&only=set,delete&from=0x1&to=-0s&limit=5'),
  seed('GET /api/v1/sessions?ended&limit=5'),
  seed('GET /api/v1/locks?path=/zookeeper'),
  seed('GET /api/v1/watches?path=/zookeeper'),
  seed('GET /api/v1/history?seconds=60&ensemble'),
  seed('GET /api/v1/export?path=/zookeeper', ['Authorization: digest ann:secret']),
  seed('GET /api/v1/past/export?path=/zookeeper&at=0x1', []),
  seed('PUT /api/v1/znodes/', [json, 'If-Match: *'], '{"data":"YQ==","encoding":"base64"}'),
  seed('POST /api/v1/undo', [json], '{"path":"/","apply":false,"raise":true}'),
  seed(
    'POST /api/v1/multi',
    [json],
    '[{"op":"create","path":"/a","data":"b"},{"op":"delete","path":"/a","version":0}]',
  ),
  seed(
    'PUT /api/v1/acls/',
    [json, 'If-Match: 0'],
    '{"acl":[{"scheme":"world","id":"anyone","permissions":"cdrwa"},{"scheme":"digest","id":"ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=","permissions":"ra"}]}',
  ),
];

function seed(start: string, headers: readonly string[] = [], body = ''): Buffer {
  return Buffer.from([`${start} HTTP/1.1`, 'Host: localhost', ...headers, '', body].join('\r\n'));
}

/** Completes the input with the length of its body, so that the server never waits for more. */
async function statusLine(url: string, input: Buffer): Promise<string> {
  const [head, ...rest] = input.toString('latin1').split('\r\n\r\n');
  const body = rest.join('');
  const { socket, closed } = openRaw(url, '');
  socket.once('data', () => socket.destroy());
  socket.write(`${head}\r\nContent-Length: ${body.length}\r\n\r\n${body}`, 'latin1');
  return (await closed).split('\r', 1)[0] ?? '';
}
