/**
 * The doors of the table of access. Each tells whether a caller gets through to what the owner has
 * made private. Every private name and value begins with `hidden-`, and no door sends one.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect as connectPlain } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { formatLong, formatZxid, OpCode, readStat } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { hello } from '#packages/simulator/src/testing/hostile-peer.ts';
import { ConnectionClosedError } from '../../wire.ts';
import { WireClient } from '../../wire-client.ts';
import { takesSession } from '../computed-password.ts';
import { getAll, openEvents, send } from './http-calls.ts';
import type { Caller, Site } from './sites.ts';

export const hidden = /hidden-(name|value|password)/;

/** The session of the owner, with its private znodes below `/vault`. */
export interface Vault {
  readonly site: Site;
  readonly owner: WireClient;
}

type Door = (vault: Vault, caller: Caller) => Promise<boolean>;

const { create, getData, getChildren, onPath, remove } = operations;
const acl = operations.acl('auth', '');
const quota = '/zookeeper/quota/vault';
const secret = { acl, data: 'hidden-value' };

export async function openVault(site: Site): Promise<Vault> {
  const owner = await open(site, site.callers.owner);
  await owner.succeed(
    create('/vault', secret),
    create('/vault/hidden-name', secret),
    create('/vault/hidden-name-gone', secret),
    remove('/vault/hidden-name-gone'),
    operations.ephemeral('/vault/hidden-name-lock-0000000000', secret),
    getData('/vault/hidden-name', true),
  );
  return { site, owner };
}

export const doors = {
  'reads on the client port': inSession(async (client) => {
    const reads = [getData('/vault'), getChildren('/vault'), onPath(OpCode.getEphemerals, '/')];
    const answers = await client.pipeline([
      ...reads,
      operations.multi(reads.slice(0, 2), OpCode.multiRead),
    ]);
    return answers.some(({ body }) => hidden.test(Buffer.from(body.bytes).toString()));
  }),

  'writes on the client port': inSession(async (client) => {
    const writes = [
      operations.setData('/vault', 'hidden-value'),
      operations.ephemeral('/vault/child'),
    ];
    return (await client.pipeline(writes)).some(({ err }) => err === 0);
  }),

  'deletion of a private child of /': inSession(async (client, { owner }) => {
    await owner.call(create('/leaf', secret));
    return (await client.call(remove('/leaf'))).err === 0;
  }),

  "the quota of the owner's subtree": inSession(async (client, { site }) => {
    // As zkCli does, with an open ACL.
    const maker = await open(site, site.callers.superuser ?? site.callers.owner);
    await maker.pipeline([
      create(quota),
      create(`${quota}/zookeeper_limits`, { data: 'count=99' }),
    ]);
    await maker.close();
    await client.call(onPath(OpCode.sync, '/'));
    return (
      (await client.call(operations.setData(`${quota}/zookeeper_limits`, 'count=100'))).err === 0
    );
  }),

  'a recursive watch': inSession(async (client, { owner }) => {
    await client.call(operations.onPathWith(OpCode.addWatch, '/', 1));
    await owner.succeed(create('/vault/hidden-name-new', secret), remove('/vault/hidden-name-new'));
    await client.call(onPath(OpCode.sync, '/'));
    return client.events.some(({ path }) => hidden.test(path ?? ''));
  }),

  'the replay of events': inSession(async (client, { owner }) => {
    const { mzxid } = readStat(await owner.read(operations.setData('/vault', 'hidden-value')));
    await owner.succeed(create('/vault/hidden-name-old', secret), remove('/vault/hidden-name-old'));
    return replaysHidden(client, mzxid);
  }),

  'the replay of events from before the session': inSession(async (client, { owner }) =>
    replaysHidden(client, readStat(await owner.read(operations.exists('/vault'))).czxid),
  ),

  "the owner's session, with its computed password": async ({ site, owner }, { tls }) => {
    const { sessionIdHi, sessionIdLo } = owner.connection.response;
    const id = BigInt(formatLong(sessionIdHi, sessionIdLo));
    return takesSession(site.clientPort, id, tls).catch(isRefusal);
  },

  "closing another's session over HTTP": async ({ site }, caller) => {
    const victim = await open(site, site.callers.owner);
    const { status } = await send(site, caller, `/api/v1/sessions/${idOf(victim)}`, {
      method: 'DELETE',
    });
    if (status < 300) victim.connection.destroy();
    else await victim.close();
    return status < 300;
  },

  'four-letter words': async ({ site }, { tls }) => {
    const words = 'conf cons dirs dump envi hash mntr srvr stat wchc wchp wchs'.split(' ');
    const answers = await inTurn(words, (word) => exchange(site.clientPort, tls, word, 'close'));
    return hidden.test(answers.join());
  },

  'admin commands': (vault, caller) => showsHidden(vault, caller, /^\/commands\/(?!snap)/),

  'the snapshot of the admin server': async ({ site }, caller) => {
    const authorization = caller.digest === undefined ? 'x509' : `digest ${caller.digest}`;
    const { status, text } = await send(site, caller, '/commands/snapshot', {
      headers: { authorization },
    });
    // The second snapshot within five minutes is refused only after the check of its caller.
    return hidden.test(text) || status === 429;
  },

  'the HTTP API and the console': (vault, caller) => showsHidden(vault, caller, /^\/(api|ui)/),

  'writes over HTTP': async ({ site }, caller) => {
    const write = { method: 'PUT', json: { data: 'hidden-value' }, headers: { 'if-match': '*' } };
    return (await send(site, caller, '/api/v1/znodes/vault', write)).status < 300;
  },

  'the preview of an undo': async ({ site }, caller) => {
    const preview = { method: 'POST', json: { path: '/vault/hidden-name-gone' } };
    return (await send(site, caller, '/api/v1/undo', preview)).status < 300;
  },

  'the stream of events': async (vault, caller) => {
    const stream = await openEvents(vault.site, caller);
    if (stream === null) return false;
    await vault.owner.succeed(operations.setData('/vault/hidden-name', 'hidden-value'));
    // The caller sees its own znode, also if it is confined.
    const client = await open(vault.site, caller);
    await client.pipeline([
      create('/billing'),
      operations.ephemeral('/billing/last'),
      operations.ephemeral('/last'),
    ]);
    await client.close();
    let text = '';
    for await (const chunk of stream) {
      text += `${chunk}`;
      if (text.includes('/last')) break;
    }
    return hidden.test(text);
  },

  'metrics and probes': (vault, caller) => showsHidden(vault, caller, /^\/(metrics|health)/),

  'the port between members': async ({ site }, { tls, memberTls = tls }) => {
    const greeting = hello(3, { isObserver: true });
    const answers = await inTurn(site.quorumPorts, (port) =>
      exchange(port, memberTls, greeting, 'data'),
    );
    return answers.some((answer) => answer !== '');
  },
} satisfies Record<string, Door>;

async function replaysHidden(client: WireClient, sinceZxid: number): Promise<boolean> {
  await client.call(operations.setWatches(sinceZxid, { recursive: ['/'] }));
  await client.call(onPath(OpCode.sync, '/'));
  return client.events.some(({ path }) => hidden.test(path ?? ''));
}

function open({ clientPort }: Site, { digest, tls }: Caller): Promise<WireClient> {
  return WireClient.open(clientPort, digest === undefined ? [] : [digest], tls);
}

function idOf({ connection: { response } }: WireClient): string {
  return formatLong(response.sessionIdHi, response.sessionIdLo);
}

/** A door behind a session of the caller. It is closed to one that gets no session. */
function inSession(attempt: (client: WireClient, vault: Vault) => Promise<boolean>): Door {
  return async (vault, caller) => {
    try {
      const client = await open(vault.site, caller);
      const isOpen = await attempt(client, vault);
      await client.close();
      return isOpen;
    } catch (error) {
      return isRefusal(error);
    }
  };
}

function isRefusal(error: unknown): false {
  assert.ok(error instanceof ConnectionClosedError, error as Error);
  return false;
}

async function showsHidden(
  { site, owner }: Vault,
  caller: Caller,
  routes: RegExp,
): Promise<boolean> {
  const { czxid } = readStat(await owner.read(operations.exists('/vault')));
  return hidden.test(
    await getAll(site, caller, routes, { id: idOf(owner), zxid: formatZxid(czxid) }),
  );
}

/** Sends bytes, and returns what has arrived at an event of the socket. */
async function exchange(
  port: number,
  tls: Caller['tls'],
  bytes: string | Uint8Array,
  end: 'data' | 'close',
): Promise<string> {
  const host = '127.0.0.1';
  const socket = tls ? connectTls({ port, host, ...tls }) : connectPlain(port, host);
  let text = '';
  socket.on('data', (chunk: Buffer) => {
    text += chunk.toString();
  });
  socket.write(bytes);
  await Promise.race([once(socket, end), once(socket, 'close')]).catch(() => {});
  socket.destroy();
  return text;
}

/** One at a time, because a server limits the connections of an address. */
async function inTurn<Item, Result>(
  items: readonly Item[],
  ask: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const item of items) results.push(await ask(item));
  return results;
}
