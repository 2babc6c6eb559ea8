import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import test from 'node:test';
import { ClientConnection } from './client-connection.ts';
import { LongAnswers } from './long-answers.ts';
import { SocketStream } from './socket-stream.ts';

interface Peer {
  readonly socket: PassThrough;
  readonly connection: ClientConnection;
}

function makePeer(id: number, answers: LongAnswers): Peer {
  const socket = new PassThrough();
  const stream = new SocketStream(
    Object.assign(socket, { destroySoon: () => socket.end() }) as unknown as Socket,
  );
  const connection = new ClientConnection(id, stream, {
    address: '',
    port: id,
    portKind: 'client',
  });
  socket.on('drain', () => answers.onDrain(connection));
  return { socket, connection };
}

function makeAnswers(): LongAnswers {
  return new LongAnswers({
    onPiece: () => {},
    onEnd: ({ stream }) => stream.close(),
  });
}

function* numbers(count: number, onAsked: (i: number) => void): Iterable<string> {
  for (let i = 0; i < count; i++) {
    onAsked(i);
    yield `${i}\n`;
  }
}

async function read(socket: PassThrough): Promise<string> {
  let text = '';
  for await (const chunk of socket) text += String(chunk);
  return text;
}

test('several long answers are sent completely at the same time', async () => {
  const answers = makeAnswers();
  const peers = [1, 2, 3].map((id) => makePeer(id, answers));
  const all = peers.map(({ socket }) => read(socket));
  for (const { connection } of peers)
    answers.send(
      connection,
      numbers(50_000, () => {}),
    );
  const expected = Array.from({ length: 50_000 }, (_, i) => `${i}\n`).join('');
  for (const text of await Promise.all(all)) assert.equal(text, expected);
});

test('lines are created only as fast as they are read', async () => {
  const answers = makeAnswers();
  const { socket, connection } = makePeer(1, answers);
  let asked = 0;
  answers.send(
    connection,
    numbers(1_000_000, () => asked++),
  );
  await new Promise(setImmediate);
  await new Promise(setImmediate);
  assert.ok(asked > 0 && asked < 50_000, String(asked));
  socket.destroy();
  await new Promise(setImmediate);
  const before = asked;
  await new Promise(setImmediate);
  assert.equal(asked, before);
});

test('an answer without lines ends immediately', async () => {
  const answers = makeAnswers();
  const { socket, connection } = makePeer(1, answers);
  answers.send(connection, []);
  assert.equal(await read(socket), '');
});
