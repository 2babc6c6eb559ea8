import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { Cluster, ClusterMember, type Revision } from '@meerkat/api';
import { isGap } from '@meerkat/archive';
import { Members } from '../../admin/members.ts';
import { PastMembers } from '../past-client.ts';
import { askHistory } from './ask-history.ts';

interface Schema {
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, object>>;
}

/** Returns the required fields of a schema, with the simplest values. A union is null. */
function emptyOf({ required = [], properties = {} }: Schema): object {
  const simple: Record<string, unknown> = {
    string: '',
    boolean: false,
    number: 0,
    integer: 0,
    array: [],
  };
  const valueOf = (schema: Schema = {}): unknown =>
    schema.properties ? emptyOf(schema) : (schema.enum?.[0] ?? simple[schema.type ?? ''] ?? null);
  return Object.fromEntries(required.map((name) => [name, valueOf(properties[name])]));
}

/** Starts the admin server of a member whose log has the zxids from `oldest` to 6. */
async function member(t: TestContext, oldest: number, state = 'follower'): Promise<string> {
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://member');
    const to = Number(searchParams.get('to') ?? 6);
    const zxids = [6, 5, 4, 3, 2, 1].filter((zxid) => zxid >= oldest && zxid <= to);
    const page = {
      revisions: zxids.map((zxid) => ({ ...revision, zxid: `0x${zxid}` })),
      next: null,
      missingBefore: oldest > 1 ? `0x${oldest}` : null,
      hint: 'Use the store.',
    };
    const self = { ...emptyOf(ClusterMember), self: true, state };
    const cluster = { ...emptyOf(Cluster), selfId: `${port}`, members: [self] };
    response.end(JSON.stringify(pathname.endsWith('/cluster') ? cluster : page));
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return `http://127.0.0.1:${port}`;
}

const revision: Revision = {
  zxid: '0x0',
  time: 0,
  session: '0x1',
  address: null,
  users: [],
  sessionEnded: false,
  type: 'delete',
  path: '/a',
  version: null,
};

async function historyOf(...urls: string[]): Promise<(number | string)[]> {
  const listed: (number | string)[] = [];
  for await (const each of await askHistory(await PastMembers.find({ url: urls.join() }), '/a', {}))
    listed.push(isGap(each) ? `gap before ${each.beforeZxid}` : each.transaction.zxid);
  return listed;
}

test('history continues with the members whose logs reach further back', async (t) => {
  const [newest, same, older, oldest] = await Promise.all([
    member(t, 5),
    member(t, 5),
    member(t, 3),
    member(t, 1),
  ]);
  assert.deepEqual(await historyOf(newest, same, older, oldest), [6, 5, 4, 3, 2, 1]);
  assert.deepEqual(await historyOf(newest, older, same), [6, 5, 4, 3, 'gap before 3']);
});

test('a member that serves is preferred, but one that does not is better than none', async (t) => {
  const [looking, serving] = await Promise.all([member(t, 1, 'looking'), member(t, 1)]);
  const { first, chosen } = await Members.ask({ urls: [looking, serving] });
  assert.deepEqual([first.url, chosen.url], [looking, serving]);
  assert.equal((await Members.ask({ urls: [looking] })).chosen.url, looking);
});
