import { S3Client } from '@aws-sdk/client-s3';
import { answerOf, CredentialsError } from './s3-errors.ts';
import type { S3Settings } from './s3-settings.ts';

/**
 * Sends requests to the service of a bucket. The SDK repeats those that fail for a passing reason.
 * If the service names another region or style of address, all further requests use that.
 * If it refuses the credentials, they are read again: the SDK keeps those of a file forever.
 */
export class S3Connection {
  #settings: S3Settings;
  #client: S3Client;

  constructor(settings: S3Settings) {
    this.#settings = settings;
    this.#client = createClient(settings);
  }

  /** @throws CredentialsError, or an error of the SDK */
  async send<T>(request: (client: S3Client) => Promise<T>): Promise<T> {
    // One correction is for the region, and one for the style.
    for (let corrections = 2, renewals = 1; ;) {
      const [client, used] = [this.#client, this.#settings];
      // They are cached. Within the request, a refusal by STS would look like one by S3.
      await client.config.credentials().catch((cause: unknown) => {
        throw new CredentialsError('no credentials', { cause });
      });
      try {
        return await request(client);
      } catch (error) {
        const corrected = correctedSettings(used, error);
        const mayRepeat =
          corrected === null ? refusesCredentials(error) && renewals-- > 0 : corrections-- > 0;
        if (!mayRepeat) throw error;
        // A concurrent request may have had the same answer.
        if (client === this.#client) {
          this.#settings = corrected ?? used;
          this.#client = createClient(this.#settings);
        }
        if (corrected === null && (await keyOf(this.#client)) === (await keyOf(client)))
          throw error;
      }
    }
  }
}

/** Services differ in their codes for keys that were withdrawn, but most have the status 403. */
function refusesCredentials(error: unknown): boolean {
  const { status, code = '' } = answerOf(error);
  return (
    status === 401 || status === 403 || /^(Expired|Invalid)Token$|^TokenRefreshRequired$/.test(code)
  );
}

/** Returns the credentials of a client as a text; empty if it has none. */
function keyOf(client: S3Client): Promise<string> {
  return client.config.credentials().then(
    ({ accessKeyId, secretAccessKey, sessionToken }) =>
      [accessKeyId, secretAccessKey, sessionToken].join(),
    () => '',
  );
}

/** The codes with which Huawei, Alibaba and Tencent refuse a bucket in the path. */
const hostStyleCodes = [
  'VirtualHostDomainRequired',
  'SecondLevelDomainForbidden',
  'PathStyleDomainForbidden',
];

/** The SDK's `followRegionRedirects` knows only Amazon's answers, and repeats each detour. */
function correctedSettings(used: S3Settings, error: unknown): S3Settings | null {
  const { status, code = '', region } = answerOf(error);
  if (used.isPathStyle === undefined && hostStyleCodes.includes(code)) {
    return { ...used, isPathStyle: false };
  }
  const isMisdirected = status === 301 || status === 307 || status === 400;
  return isMisdirected && region && region !== used.region ? { ...used, region } : null;
}

function createClient(settings: S3Settings): S3Client {
  const { endpoint, region, isPathStyle = endpoint !== undefined } = settings;
  const client = new S3Client({
    region,
    credentials: settings.newCredentials(),
    forcePathStyle: isPathStyle,
    ignoreConfiguredEndpointUrls: true,
    // The SDK refuses an endpoint together with these options of a profile.
    ...(endpoint && { endpoint, useFipsEndpoint: false, useDualstackEndpoint: false }),
    // Many other services refuse the SDK's CRC32. Uploads have Content-MD5 instead.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    // It would cost each large part a new connection and a round trip.
    expectContinueHeader: false,
    requestHandler: settings.requestHandler,
  });
  // The SDK requires a label of a host name, but other services also have regions like `dc_1`.
  if (endpoint) client.config.region = async () => region;
  client.middlewareStack.add(
    (next, { commandName }) =>
      // A conflict ends an upload in parts, so its completion cannot be repeated.
      commandName === 'CompleteMultipartUploadCommand'
        ? next
        : (args) => next(args).catch(repeatConflict),
    { step: 'deserialize', priority: 'high' },
  );
  return client;
}

/** S3 answers 409 to a conditional write that meets another write, and expects a repetition. */
function repeatConflict(error: Error): never {
  throw answerOf(error).status === 409 ? Object.assign(error, { $retryable: {} }) : error;
}
