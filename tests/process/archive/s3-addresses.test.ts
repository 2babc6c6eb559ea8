import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type Environment,
  fileVariable,
  openBucket,
} from '../../support/archive/aws-environment.ts';
import { replaceDns } from '../../support/archive/loopback-names.ts';
import { S3Service, s3Refusal } from '../../support/archive/s3-service.ts';
import { keysOf } from '../../support/archive/store-contract.ts';

const keys = { AWS_ACCESS_KEY_ID: 'KEY', AWS_SECRET_ACCESS_KEY: 'secret' };

test("each of Amazon's regions has its host", async (t) => {
  replaceDns(t);
  const global = { AWS_ENDPOINT_URL: 'https://s3.amazonaws.com' };
  const cases: [Environment, string][] = [
    [{}, 's3.us-east-1.amazonaws.com'],
    [{ AWS_REGION: 'ap-southeast-7' }, 's3.ap-southeast-7.amazonaws.com'],
    [{ AWS_REGION: 'cn-northwest-1' }, 's3.cn-northwest-1.amazonaws.com.cn'],
    [{ AWS_REGION: 'eusc-de-east-1' }, 's3.eusc-de-east-1.amazonaws.eu'],
    [{ AWS_REGION: '', AWS_DEFAULT_REGION: 'mx-central-1' }, 's3.mx-central-1.amazonaws.com'],
    [{ AWS_REGION: 'eu-south-2', ...global }, 's3.eu-south-2.amazonaws.com'],
    [fileVariable('AWS_CONFIG_FILE', '[default]\nregion=eu-west-3'), 's3.eu-west-3.amazonaws.com'],
  ];
  for (const [variables, host] of cases) {
    const store = await openBucket({ ...keys, ...variables });
    await assert.rejects(store.get('a'), new RegExp(`no such host: backups.${host}. `));
  }
});

test("a web identity goes to the region's STS, also with an endpoint for Amazon's S3", async (t) => {
  replaceDns(t);
  const role = {
    ...fileVariable('AWS_WEB_IDENTITY_TOKEN_FILE', 'token'),
    AWS_ROLE_ARN: 'arn:aws-cn:iam::123456789012:role/backup',
    AWS_REGION: 'cn-northwest-1',
  };
  for (const more of [{}, { AWS_ENDPOINT_URL: 'https://s3.cn-northwest-1.amazonaws.com.cn' }]) {
    const store = await openBucket({ ...role, ...more });
    await assert.rejects(store.get('a'), /no such host: sts.cn-northwest-1.amazonaws.com.cn. /);
  }
});

test('the region that a service names is used from then on', async (t) => {
  const s3 = await S3Service.start(t);
  for (const redirect of [
    { status: 301, headers: { 'x-amz-bucket-region': 'eu-west-1' } },
    s3Refusal(400, 'AuthorizationHeaderMalformed', '<Region>eu-west-1</Region>'),
  ]) {
    s3.intercept = () => (s3.signature.region === 'eu-west-1' ? undefined : redirect);
    const store = await openBucket({ ...keys, AWS_ENDPOINT_URL: s3.url });
    assert.deepEqual(await Promise.all([store.get('a'), store.get('b')]), [null, null]);
    s3.requests.length = 0;
    await store.get('a');
    assert.equal(s3.requests.length, 1);
  }
});

test("only Amazon's regions have to fit into a host name", async (t) => {
  const s3 = await S3Service.start(t);
  const names = replaceDns(t);
  await (await openBucket({ ...s3.environment, AWS_REGION: 'dc_1' })).get('a');
  assert.equal(s3.signature.region, 'dc_1');
  const store = await openBucket({ ...keys, AWS_REGION: 'dc_1' });
  await assert.rejects(store.get('a'), /"dc_1" is not a valid.*AWS_REGION/);
  assert.deepEqual(names, []);
});

test('a service that names ever new regions is a failure', async (t) => {
  const s3 = await S3Service.start(t);
  s3.intercept = () => s3Refusal(400, 'Wrong', `<Region>r${s3.requests.length}</Region>`);
  await assert.rejects((await openBucket(s3.environment)).get('a'), /HTTP 400 Wrong/);
});

test('an endpoint keeps its path, unless that is the bucket', async (t) => {
  const s3 = await S3Service.start(t);
  s3.objects.set('a', Buffer.of());
  for (const [path, base] of [
    ['/storage/v1/s3', '/storage/v1/s3'],
    ['/s3/', '/s3'],
    ['/', ''],
    ['/backups', ''],
  ] as const) {
    s3.base = base;
    const store = await openBucket({ ...keys, AWS_ENDPOINT_URL: s3.url + path });
    assert.deepEqual(await keysOf(store), ['a']);
  }
});

test('the endpoint comes from a variable or from the profile', async (t) => {
  const s3 = await S3Service.start(t);
  const names = replaceDns(t);
  for (const variables of [
    { AWS_ENDPOINT_URL_S3: s3.url, AWS_ENDPOINT_URL: 'http://other.invalid' },
    { AWS_ENDPOINT_URL_S3: '', AWS_ENDPOINT_URL: s3.url, AWS_USE_FIPS_ENDPOINT: 'true' },
    fileVariable('AWS_CONFIG_FILE', `[default]\nendpoint_url = ${s3.url}`),
  ]) {
    assert.equal(await (await openBucket({ ...keys, ...variables })).get('a'), null);
  }
  assert.deepEqual([s3.requests.length, names], [3, []]);
});

test('the bucket is in the path of an endpoint, unless the service or the user objects', async (t) => {
  const s3 = await S3Service.start(t);
  replaceDns(t);
  const hostsOf = async (AWS_S3_FORCE_PATH_STYLE: string) => {
    const AWS_ENDPOINT_URL = s3.url.replace('127.0.0.1', 's3.test');
    const store = await openBucket({ ...keys, AWS_ENDPOINT_URL, AWS_S3_FORCE_PATH_STYLE });
    await store.get('a');
    await store.get('a');
    return s3.requests.splice(0).map(({ headers }) => headers.host?.split(':')[0]);
  };
  const [path, hosted] = ['s3.test', 'backups.s3.test'];
  assert.deepEqual(await hostsOf(''), [path, path]);
  assert.deepEqual(await hostsOf('false'), [hosted, hosted]);
  s3.intercept = ({ headers }) =>
    headers.host?.startsWith(path) ? s3Refusal(403, 'VirtualHostDomainRequired') : undefined;
  assert.deepEqual(await hostsOf(''), [path, hosted, hosted]);
  await assert.rejects(hostsOf('true'), /VirtualHostDomainRequired/);
});

test('an invalid address or setting is refused before any request', async () => {
  await assert.rejects(openBucket({}, 's3://'), /expected s3:\/\/bucket\/folder/);
  await assert.rejects(
    openBucket({ AWS_ENDPOINT_URL: 'minio:9000' }),
    /"minio:9000", expected a URL/,
  );
  await assert.rejects(openBucket({ AWS_S3_FORCE_PATH_STYLE: 'yes' }), /expected true or false/);
});
