import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3';
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { loadConfig } from '@smithy/core/config';
import { ArchiveError } from '../base/archive-error.ts';
import { plainHost } from './proxy-variables.ts';
import { RequestHandler } from './request-handler.ts';
import { withoutCredentials } from './url-credentials.ts';

/** The place of a bucket, the credentials for it, and the way there. */
export interface S3Settings {
  /** Undefined for Amazon's endpoint of the region. */
  readonly endpoint: string | undefined;
  readonly region: string;
  /** Whether the bucket is in the path instead of the host name; undefined if no variable says. */
  readonly isPathStyle: boolean | undefined;
  /** Returns a source of credentials that has cached nothing yet. */
  readonly newCredentials: () => Credentials;
  readonly requestHandler: RequestHandler;
}

type Credentials = NonNullable<S3ClientConfig['credentials']>;

/**
 * Reads the `AWS_` variables and the files in `~/.aws`. Sends no request.
 *
 * @param silenceMsMax an attempt of a request fails when its connection is idle for this time
 * @throws ArchiveError for an invalid setting
 */
export async function readSettings(bucket: string, silenceMsMax: number): Promise<S3Settings> {
  // The warning is about later versions of the SDK, which a user of Meerkat does not choose.
  process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED = 'true';
  // The SDK's own rule ignores the second variable, and ends with a request for EC2's metadata.
  const region = await loadConfig({
    environmentVariableSelector: (env) => env.AWS_REGION || env.AWS_DEFAULT_REGION || undefined,
    configFileSelector: (profile) => profile.region,
    default: 'us-east-1',
  })();
  const url = await configuredEndpoint(region);
  const requestHandler = new RequestHandler(silenceMsMax);
  return {
    endpoint: url && endpointOf(url, bucket),
    region,
    isPathStyle: isPathStyle(),
    newCredentials: () => keys() ?? credentialChain(url, requestHandler),
    requestHandler,
  };
}

async function configuredEndpoint(region: string): Promise<URL | undefined> {
  const text = await new S3Client({ region }).config.serviceConfiguredEndpoint?.();
  if (!text) return undefined;
  const url = URL.parse(text);
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  throw new ArchiveError(
    `Cannot open the store: the endpoint of S3 is ${JSON.stringify(withoutCredentials(text))}, expected a URL such as ` +
      'https://s3.example.org. Correct AWS_ENDPOINT_URL, or endpoint_url in the AWS profile.',
  );
}

function endpointOf({ hostname, origin, pathname }: URL, bucket: string): string | undefined {
  // Amazon's global endpoint does not serve all regions.
  if (plainHost(hostname) === 's3.amazonaws.com') return undefined;
  const path = pathname.replace(/\/+$/, '');
  // Some services show their endpoint with the bucket at its end.
  return path === `/${bucket}` ? origin : origin + path;
}

function isPathStyle(): boolean | undefined {
  const text = process.env.AWS_S3_FORCE_PATH_STYLE;
  if (!text) return undefined;
  if (/^(true|false)$/i.test(text)) return text.toLowerCase() === 'true';
  throw new ArchiveError(
    `Cannot open the store: AWS_S3_FORCE_PATH_STYLE is ${JSON.stringify(text)}, expected true or false`,
  );
}

/** Keys come before `AWS_PROFILE`, as in Amazon's command line. The SDK has the other order. */
function keys(): Credentials | undefined {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = process.env;
  const { AWS_SESSION_TOKEN: sessionToken } = process.env;
  if (!accessKeyId || !secretAccessKey) return undefined;
  return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
}

/**
 * The SDK also sends the requests for STS to `AWS_ENDPOINT_URL`, but Amazon's S3 has no STS.
 *
 * @param requestHandler for STS and SSO. The services of a container or machine are asked directly.
 */
function credentialChain(endpoint: URL | undefined, requestHandler: RequestHandler): Credentials {
  const { AWS_ENDPOINT_URL, AWS_ENDPOINT_URL_STS } = process.env;
  const isAmazon = /\.amazonaws\.com(\.cn)?$/.test(plainHost(endpoint?.hostname ?? ''));
  const ignoreConfiguredEndpointUrls = isAmazon && !!AWS_ENDPOINT_URL && !AWS_ENDPOINT_URL_STS;
  const clientConfig = { ignoreConfiguredEndpointUrls, requestHandler };
  // Otherwise the SDK reads the files in `~/.aws` once per process.
  return defaultProvider({ clientConfig, ignoreCache: true });
}
