import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import {
  awsEnvironment,
  type Environment,
  fileVariable,
  openBucket,
} from '../../support/archive/aws-environment.ts';
import { refusedBackup } from '../../support/archive/backup-commands.ts';
import { HttpProxy } from '../../support/archive/http-proxy.ts';
import { S3Service, s3Refusal } from '../../support/archive/s3-service.ts';
import { listenOnLoopback } from '../../support/ports.ts';

/* These tests run the command, since the SDK loads each source of credentials on demand. */

const role = 'arn:aws:iam::123456789012:role/backup';
const profiles = fileVariable(
  'AWS_SHARED_CREDENTIALS_FILE',
  ['default', 'named']
    .map((name) => `[${name}]\naws_access_key_id=${name}\naws_secret_access_key=secret\n`)
    .join(''),
);

/** The variables of each source, by the key that it gives. `url` is that of `startIssuer`. */
const sources: Readonly<Record<string, (url: string) => Environment>> = {
  variables: () => ({
    ...profiles,
    AWS_PROFILE: 'named',
    AWS_ACCESS_KEY_ID: 'variables',
    AWS_SECRET_ACCESS_KEY: 'secret',
    AWS_SESSION_TOKEN: 'session',
  }),
  default: () => profiles,
  named: () => ({ ...profiles, AWS_PROFILE: 'named' }),
  assumed: (url) => ({
    ...profiles,
    ...fileVariable('AWS_CONFIG_FILE', `[profile role]\nrole_arn=${role}\nsource_profile=named`),
    AWS_PROFILE: 'role',
    AWS_ENDPOINT_URL_STS: url,
  }),
  webIdentity: (url) => ({
    ...fileVariable('AWS_WEB_IDENTITY_TOKEN_FILE', 'web-token'),
    AWS_ROLE_ARN: role,
    AWS_ENDPOINT_URL_STS: url,
  }),
  ecs: (url) => ({
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/container`,
    AWS_CONTAINER_AUTHORIZATION_TOKEN: 'ecs',
  }),
  podIdentity: (url) => ({
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/container`,
    ...fileVariable('AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE', 'podIdentity'),
  }),
  ec2: (url) => ({ AWS_EC2_METADATA_DISABLED: 'false', AWS_EC2_METADATA_SERVICE_ENDPOINT: url }),
};

for (const [key, variablesOf] of Object.entries(sources)) {
  test(`the command signs with the credentials "${key}", and prints no warning`, async (t) => {
    const s3 = await S3Service.start(t);
    const { url } = await startIssuer(t);
    const message = await list({ AWS_ENDPOINT_URL: s3.url, ...variablesOf(url) });
    assert.match(message, /^Cannot open s3:\/\/backups: it has no repository.json.*\n$/);
    assert.equal(s3.signature.key, key);
    const token = ['default', 'named'].includes(key) ? undefined : 'session';
    assert.equal(s3.requests[0]?.headers['x-amz-security-token'], token);
  });
}

test('STS is asked through the proxy, the services of a container or machine directly', async (t) => {
  const [s3, proxy, { url }] = [
    await S3Service.start(t),
    await HttpProxy.start(t),
    await startIssuer(t),
  ];
  const proxied = { assumed: [`POST ${url}/`], webIdentity: [`POST ${url}/`], ecs: [], ec2: [] };
  for (const [key, requests] of Object.entries(proxied)) {
    const proxyVariables = { HTTP_PROXY: proxy.url, NO_PROXY: new URL(s3.url).host };
    await list({ AWS_ENDPOINT_URL: s3.url, ...sources[key]?.(url), ...proxyVariables });
    assert.equal(s3.signature.key, key);
    assert.deepEqual(proxy.requests.splice(0), requests);
  }
});

test('the credentials of a role are kept until they expire', async (t) => {
  const s3 = await S3Service.start(t);
  const issuer = await startIssuer(t);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const store = await openBucket({ AWS_ENDPOINT_URL: s3.url, ...sources.ecs?.(issuer.url) });
  await store.get('a');
  await store.get('a');
  assert.equal(issuer.count, 1);
  t.mock.timers.tick(2 * lifetimeMs);
  await store.get('a');
  assert.equal(issuer.count, 2);
});

test('renewed keys in the file of a profile are read when S3 refuses the old ones', async (t) => {
  const s3 = await S3Service.start(t);
  const variables = fileVariable('AWS_SHARED_CREDENTIALS_FILE', '');
  const file = variables.AWS_SHARED_CREDENTIALS_FILE as string;
  const renew = (key: string) =>
    writeFileSync(file, `[default]\naws_access_key_id=${key}\naws_secret_access_key=secret\n`);
  rmSync(file);
  const store = await openBucket({ AWS_ENDPOINT_URL: s3.url, ...variables });
  await assert.rejects(store.get('a'), /no credentials for S3/);
  renew('first');
  assert.equal(await store.get('a'), null);
  const refusals = { ExpiredToken: 400, InvalidAccessKeyId: 403, SignatureDoesNotMatch: 403 };
  for (const [code, status] of Object.entries(refusals)) {
    s3.intercept = () => (s3.signature.key === code ? undefined : s3Refusal(status, code));
    s3.requests.length = 0;
    await assert.rejects(store.get('a'), new RegExp(code));
    assert.equal(s3.requests.length, 1, 'the same keys are not tried again');
    renew(code);
    assert.equal(await store.get('a'), null);
  }
});

test('missing credentials are named, and S3 gets no request', async (t) => {
  const s3 = await S3Service.start(t);
  const { url } = await startIssuer(t);
  const identity = sources.webIdentity?.(url);
  const cases: [Environment, RegExp][] = [
    [{}, /the variables and ~\/.aws have no keys/],
    [{ ...profiles, AWS_PROFILE: 'typo' }, /the profile typo does not exist/],
    [{ ...identity, AWS_ROLE_ARN: '' }, /the web identity lacks AWS_ROLE_ARN/],
    [{ ...identity, AWS_WEB_IDENTITY_TOKEN_FILE: '/missing' }, /ENOENT.*\/missing/],
    [
      { ...identity, ...fileVariable('AWS_WEB_IDENTITY_TOKEN_FILE', 'old') },
      /HTTP 403 AccessDenied: Not authorized/,
    ],
  ];
  for (const [variables, reason] of cases) {
    const store = await openBucket({ AWS_ENDPOINT_URL: s3.url, ...variables });
    await assert.rejects(store.get('a'), new RegExp(`no credentials for S3: ${reason.source}`));
  }
  assert.equal(s3.requests.length, 0);
});

function list(variables: Environment): Promise<string> {
  return refusedBackup(['list', '--store', 's3://backups'], awsEnvironment(variables));
}

const lifetimeMs = 3_600_000;

/** Starts one server for STS and the metadata of EC2 and containers. It counts its requests. */
async function startIssuer(t: TestContext): Promise<{ url: string; count: number }> {
  const issuer = { url: '', count: 0 };
  const server = createServer((request, response) => {
    issuer.count++;
    void text(request).then((body) => {
      const refusal = '<Error><Code>AccessDenied</Code><Message>Not authorized</Message></Error>';
      const answer = issue(request, new URLSearchParams(body));
      response.writeHead(answer ? 200 : 403);
      response.end(answer ?? `<ErrorResponse>${refusal}</ErrorResponse>`);
    });
  });
  issuer.url = `http://127.0.0.1:${await listenOnLoopback(server)}`;
  t.after(() => server.close().closeAllConnections());
  return issuer;
}

function issue({ url, headers }: IncomingMessage, form: URLSearchParams): string | undefined {
  const Expiration = new Date(Date.now() + lifetimeMs).toISOString();
  const json = (AccessKeyId: string | undefined) =>
    JSON.stringify({ AccessKeyId, SecretAccessKey: 'secret', Token: 'session', Expiration });
  const xml = (key: string) =>
    `<Response><${form.get('Action')}Result><Credentials><AccessKeyId>${key}</AccessKeyId>` +
    '<SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken>' +
    `<Expiration>${Expiration}</Expiration></Credentials></${form.get('Action')}Result></Response>`;
  if (url === '/container') return json(headers.authorization);
  if (url === '/latest/api/token') return 'ec2-token';
  if (headers['x-aws-ec2-metadata-token'] === 'ec2-token') {
    return url?.endsWith('/security-credentials/backup') ? json('ec2') : 'backup';
  }
  if (form.get('RoleArn') !== role) return undefined;
  if (form.get('WebIdentityToken') === 'web-token') return xml('webIdentity');
  return headers.authorization?.includes('Credential=named/') ? xml('assumed') : undefined;
}
