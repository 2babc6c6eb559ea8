import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type ObjectStore, Repository } from '@meerkat/archive';
import { FolderStore, nodeCodec } from '@meerkat/archive/node';
import { openBucket } from '../../support/archive/aws-environment.ts';
import { type Answer, reset, S3Service, s3Refusal } from '../../support/archive/s3-service.ts';
import {
  assertFails,
  contentOf,
  keysOf,
  storeContract,
} from '../../support/archive/store-contract.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';

const small = Buffer.from('0123456789');
const large = randomBytes(6_000_000);

for (const [promise, check] of Object.entries(storeContract)) {
  test(`a store in a folder ${promise}`, () => check(new FolderStore(temporaryDirectory('store'))));

  test(`a store in a bucket ${promise}`, async (t) => {
    const { s3, store } = await start(t);
    await check(store);
    assert.equal(s3.uploads.size, 0);
  });
}

test('a missing folder and a missing bucket are failures, not empty stores', async (t) => {
  await assertFails(new FolderStore(join(temporaryDirectory('store'), 'unmounted')), /ENOENT/);
  const { s3 } = await start(t);
  const store = await openBucket(s3.environment, 's3://missing');
  await assertFails(store, /: HTTP 404 NoSuchBucket: No way\. Check the name of the bucket/);
});

test('uploads have only the checksum that all services know', async (t) => {
  const { s3, store } = await start(t);
  await store.putIfAbsent('small', [small]);
  await store.putIfAbsent('large', [large]);
  await contentOf(store, 'small');
  const names = s3.requests.flatMap(({ headers }) => Object.keys(headers));
  assert.doesNotMatch(names.join(), /checksum|trailer|encoding|expect/);
});

const passingFailures = {
  'a reset': reset,
  '503': s3Refusal(503, 'ServiceUnavailable'),
  "a proxy's 502": { status: 502, body: '<html><hr></html>' },
};

for (const [name, failure] of Object.entries(passingFailures)) {
  test(`each request is repeated after ${name}`, async (t) => {
    const { s3, store } = await start(t);
    s3.intercept = () => (s3.requests.length % 2 === 1 ? failure : undefined);
    assert.ok(await store.putIfAbsent('large', [large]));
    assert.ok(await store.putIfAbsent('small', [small]));
    assert.ok(large.equals(await contentOf(store, 'large')));
    await store.remove('large');
    assert.deepEqual(await keysOf(store), ['small']);
  });
}

const conflict = s3Refusal(409, 'ConditionalRequestConflict');

test('each request but the completion of an upload is repeated after 409', async (t) => {
  const { s3, store } = await start(t);
  let count = 0;
  s3.intercept = (request) => (!isCompletion(request) && count++ % 2 === 0 ? conflict : undefined);
  assert.ok(await store.putIfAbsent('large', [large]));
  assert.ok(await store.putIfAbsent('small', [small]));
  assert.ok(large.equals(await contentOf(store, 'large')));
  await store.remove('large');
  assert.deepEqual(await keysOf(store), ['small']);
});

test('an upload in parts begins again after a conflict at its completion', async (t) => {
  const { s3, store } = await start(t);
  let conflicts = 0;
  s3.intercept = (request) => (isCompletion(request) && conflicts-- > 0 ? conflict : undefined);
  const completedUploads = () =>
    s3.requests
      .splice(0)
      .filter(isCompletion)
      .map(({ url }) => url);
  conflicts = 1;
  assert.ok(await store.putIfAbsent('large', [large]));
  assert.equal(new Set(completedUploads()).size, 2);
  assert.ok(large.equals(await contentOf(store, 'large')));
  conflicts = Infinity;
  await assert.rejects(store.putIfAbsent('other', [large]), /HTTP 409 .* Try again later/);
  assert.equal(completedUploads().length, 3);
  // The rest of a stream must not be stored as the whole.
  await assert.rejects(store.putIfAbsent('other', [large].values()), /HTTP 409/);
  assert.equal(completedUploads().length, 1);
  assert.deepEqual([await keysOf(store), s3.uploads.size], [['large'], 0]);
});

test('a request has three attempts, or those of AWS_MAX_ATTEMPTS', async (t) => {
  const { s3, store } = await start(t);
  s3.intercept = () => s3Refusal(500, 'InternalError');
  await assert.rejects(store.get('a'), /HTTP 500 InternalError: No way\. Try again later\.$/);
  assert.equal(s3.requests.length, 3);
  await assert.rejects((await openBucket({ ...s3.environment, AWS_MAX_ATTEMPTS: '1' })).get('a'));
  assert.equal(s3.requests.length, 4);
});

test('a put whose answer is lost finds its own object', async (t) => {
  const { s3, store } = await start(t);
  const isLast = ({ headers }: { headers: object }) => 'if-none-match' in headers;
  for (const [key, content, repetition] of [
    ['small', small, undefined],
    ['large', large, undefined],
    ['forgotten', large, s3Refusal(404, 'NoSuchUpload')],
  ] as const) {
    s3.intercept = (request, serve) => {
      if (!isLast(request)) return undefined;
      if (s3.objects.has(key)) return repetition;
      serve();
      return reset;
    };
    assert.equal(await store.putIfAbsent(key, [content]), false);
    assert.ok(s3.objects.get(key)?.equals(content));
  }
});

test('an upload in parts fails unless the service confirms it', async (t) => {
  const { s3, store } = await start(t);
  const error = '<Error><Code>InternalError</Code></Error>';
  for (const answer of [
    ...[error, `${error}\n`, ' '].map((body) => ({ status: 200, body })),
    s3Refusal(404, 'NoSuchUpload'),
  ]) {
    s3.intercept = ({ headers }) => (headers['if-none-match'] ? answer : undefined);
    await assert.rejects(store.putIfAbsent('large', [large]), /Cannot write s3:\/\/backups\/large/);
    assert.equal(s3.uploads.size, 0);
  }
});

test('a download that breaks off continues, also if the service ignores ranges', async (t) => {
  const { s3, store } = await start(t);
  s3.objects.set('large', large);
  s3.answerNext(cut(large, 3_000_000), cut(large, 0), cut(large, 5_000_000), cut(large, 1000));
  assert.ok(large.equals(await contentOf(store, 'large')));
  assert.match(s3.requests.at(-1)?.headers.range ?? '', /^bytes=\d{7}-$/);
});

test('a download without progress fails as the store, not as damage', async (t) => {
  const { s3, store } = await start(t);
  s3.intercept = () => cut(small, 0);
  await assert.rejects(
    contentOf(store, 'a'),
    /Cannot read s3:\/\/backups\/a: the answer broke off/,
  );
  assert.equal(s3.requests.length, 3);
});

test('the removal of a missing object succeeds, also if the service reports it', async (t) => {
  const { s3, store } = await start(t);
  s3.answerNext(s3Refusal(404, 'NoSuchKey'), s3Refusal(403, 'AccessDenied'));
  await store.remove('a');
  await assert.rejects(store.remove('a'), /Cannot remove s3:\/\/backups\/a: HTTP 403/);
});

test('a list that breaks off is repeated', async (t) => {
  const { s3, store } = await start(t);
  s3.objects.set('a', small);
  s3.answerNext(cut(Buffer.from('<ListBucketResult></ListBucketResult>'), 20));
  assert.deepEqual(await keysOf(store), ['a']);
});

test('a service that falls silent, before or within its answer, meets the time limit', async (t) => {
  const { s3 } = await start(t);
  const store = await openBucket({ ...s3.environment, AWS_MAX_ATTEMPTS: '1' }, undefined, 20);
  s3.intercept = () => () => {};
  await assertFails(store, /: no answer within 20 ms\. /);
  s3.intercept = () => (response) => response.flushHeaders();
  await assert.rejects(contentOf(store, 'a'), /: no answer within 20 ms\. /);
  await assert.rejects(keysOf(store), /: no answer within 20 ms\. /);
});

test('each refusal has a reason in one line', async (t) => {
  const { s3, store } = await start(t);
  const page = '<html>\r\n<body>\r\n<hr><center>nginx</center>\r\n</body>\r\n</html>\r\n';
  const escapes = '<Error><Code>Odd</Code><Message>a\u001b[2Jb\nc</Message></Error>';
  for (const [answer, reason] of [
    [{ status: 413, body: page }, /: HTTP 413 \w+ Too Large\. Check .* proxy[^\n]*$/],
    [{ status: 404, body: '{"message":"no route"}' }, /: HTTP 404 Not Found\. Check [^\n]*$/],
    [{ status: 404 }, /: HTTP 404 Not Found\. /],
    [{ status: 302, headers: { location: '/login' } }, /: HTTP 302 Found\. /],
    [{ status: 400, body: escapes }, /: HTTP 400 Odd: a \[2Jb\. /],
    [s3Refusal(403, 'AccessDenied'), /: HTTP 403 AccessDenied: No way\. Check the credentials/],
  ] as const) {
    s3.intercept = () => answer;
    await assertFails(store, reason);
  }
  const AWS_ENDPOINT_URL = `http://127.0.0.1:${await freePort()}`;
  const closed = await openBucket({ ...s3.environment, AWS_ENDPOINT_URL, AWS_MAX_ATTEMPTS: '1' });
  await assertFails(closed, /: connect ECONNREFUSED 127\.0\.0\.1:\d+\. /);
});

test('a web page and a list without its next page are not taken for all keys', async (t) => {
  const { s3, store } = await start(t);
  const truncated = '<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>';
  for (const body of ['<html><p>Log in</p></html>', '<!doctype html><hr>', '', truncated]) {
    s3.answerNext({ status: 200, body });
    await assert.rejects(keysOf(store), /: the answer is not .*S3.*\. Check AWS_ENDPOINT_URL/);
  }
});

test('a service that refuses If-None-Match is used only with --only-from', async (t) => {
  const { s3, store } = await start(t);
  const codec = nodeCodec(null);
  const create = (onlyFrom: string | null, where: ObjectStore) =>
    Repository.create(where, codec, { packing: 'none', onlyFrom });
  await create(null, await openBucket(s3.environment, 's3://backups/shared'));
  s3.intercept = ({ headers }) =>
    headers['if-none-match'] ? s3Refusal(501, 'NotImplemented') : undefined;
  await assert.rejects(create(null, store), /HTTP 501 NotImplemented.*--only-from/);
  await create('1', store);

  const open = async (address: string) =>
    (await Repository.open(await openBucket(s3.environment, address), codec)).objects;
  assert.ok(await (await open('s3://backups')).put('large', large));
  assert.ok(s3.objects.get('large')?.equals(large));
  await assert.rejects((await open('s3://backups/shared')).put('a', small), /HTTP 501/);
});

test('--only-from keeps the condition where the service has it', async (t) => {
  const { store } = await start(t);
  await Repository.create(store, nodeCodec(null), { packing: 'none', onlyFrom: '1' });
  assert.equal(await store.putIfAbsent('repository.json', []), false);
});

test('a service that ignores If-None-Match, like that of Google, needs --only-from', async (t) => {
  const { s3, store } = await start(t);
  s3.intercept = (request) => {
    if (!request.headers['if-none-match']) return undefined;
    if (isCompletion(request)) return s3Refusal(400, 'NotImplemented');
    delete request.headers['if-none-match'];
    return undefined;
  };
  const create = (onlyFrom: string | null) =>
    Repository.create(store, nodeCodec(null), { packing: 'none', onlyFrom });
  await assert.rejects(create(null), /overwrites .*meerkat backup init <zoo.cfg> --only-from/);
  const { objects, settings } = await create('1');
  assert.ok(await objects.put('large', large));
  assert.ok(s3.objects.get('large')?.equals(large));
  await assert.rejects(create('2'), /already/);
  assert.equal((await Repository.open(store, nodeCodec(null))).settings.id, settings.id);
});

test('a directory bucket and its access point are refused without a request', async (t) => {
  const { s3 } = await start(t);
  for (const address of ['s3://backups--euw1-az1--x-s3/zk', 's3://zk--euw1-az1--xa-s3']) {
    await assert.rejects(openBucket(s3.environment, address), /-s3 is a directory bucket/);
  }
  await openBucket(s3.environment, 's3://backups/zk--x-s3');
  assert.equal(s3.requests.length, 0);
});

test('a list that is out of order fails before its first key', async (t) => {
  const { s3, store } = await start(t);
  s3.answerNext(pageOf(['b', 'c', 'a']));
  const first = store.list('')[Symbol.asyncIterator]().next();
  await assert.rejects(first, /lists "c" before "a"\. Use a bucket that lists its keys in order/);
});

test('the order of a list must hold across its pages', async (t) => {
  const { s3, store } = await start(t);
  s3.answerNext(pageOf(['a', 'c'], 'next'), pageOf([], 'next'), pageOf(['b']));
  await assert.rejects(keysOf(store), /lists "c" before "b"/);
});

test('foreign keys may have the order of UTF-8, which is not that of JavaScript', async (t) => {
  const { s3, store } = await start(t);
  const keys = ['a', '\uff21', '\u{1f600}'];
  s3.answerNext(pageOf(keys));
  assert.deepEqual(await keysOf(store), keys);
});

test('a list begins after the given key, also if the service ignores that', async (t) => {
  const { s3, store } = await start(t);
  s3.answerNext(pageOf(['a', 'b'], 'next'), pageOf(['c']));
  assert.deepEqual(await keysOf(store, '', 'b'), ['c']);
});

test('an archived object is no damage, and no fault of the credentials', async (t) => {
  const { s3, store } = await start(t);
  const { objects } = await Repository.create(store, nodeCodec(null), {
    packing: 'none',
    onlyFrom: null,
  });
  const archived = s3Refusal(403, 'InvalidObjectState', '<StorageClass>GLACIER</StorageClass>');
  const message = /^Cannot read .* InvalidObjectState: No way\. Restore the object from its/;
  s3.answerNext(archived);
  await assert.rejects(objects.get('a'), { message });
  s3.answerNext(cut(large, 1000), archived);
  await assert.rejects(objects.get('a'), { message });
});

test('a refusal by KMS names the key and its permissions', async (t) => {
  const { s3, store } = await start(t);
  const text = 'User: zk is not authorized to perform: kms:Decrypt on resource: key';
  const body = `<Error><Code>AccessDenied</Code><Message>${text}</Message></Error>`;
  for (const answer of [{ status: 403, body }, s3Refusal(400, 'KMS.DisabledException')]) {
    s3.intercept = () => answer;
    await assert.rejects(store.get('a'), /KMS key is enabled, and grant kms:GenerateDataKey/);
    await assert.rejects(store.putIfAbsent('a', [small]), /KMS key is enabled/);
  }
});

test('without the permission to abort, an upload has the same result and leaves its parts', async (t) => {
  const { s3, store } = await start(t);
  s3.objects.set('large', small);
  s3.intercept = ({ method }) => (method === 'DELETE' ? s3Refusal(403, 'AccessDenied') : undefined);
  assert.equal(await store.putIfAbsent('large', [large]), false);
  assert.equal(s3.uploads.size, 1);
});

function pageOf(keys: readonly string[], token?: string): Answer {
  const parts = keys.map((key) => `<Contents><Key>${key}</Key></Contents>`);
  parts.push(`<IsTruncated>${token !== undefined}</IsTruncated>`);
  if (token) parts.push(`<NextContinuationToken>${token}</NextContinuationToken>`);
  return { status: 200, body: `<ListBucketResult>${parts.join('')}</ListBucketResult>` };
}

async function start(t: TestContext): Promise<{ s3: S3Service; store: ObjectStore }> {
  const s3 = await S3Service.start(t);
  return { s3, store: await openBucket(s3.environment) };
}

/** Announces a whole body, and closes the connection after its first bytes. */
function cut(body: Buffer, sentBytes: number): Answer {
  return (response) => {
    response.writeHead(200, { 'content-length': body.length }).flushHeaders();
    response.socket?.end(body.subarray(0, sentBytes));
  };
}

function isCompletion({ method, url = '' }: IncomingMessage): boolean {
  return method === 'POST' && url.includes('uploadId=');
}
