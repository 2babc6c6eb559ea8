import http from 'node:http';
import https from 'node:https';
import { Client, type ClientOptions } from 'minio';
import { IamAwsProvider } from 'minio/dist/esm/IamAwsProvider.mjs';
import { ArchiveError } from '../base/archive-error.ts';

/**
 * Returns a client with the settings of the usual `AWS_` variables. Without keys, it uses the role
 * of the pod, the container or the machine.
 *
 * @param silenceMsMax a request fails when its connection is idle for this time
 */
export function s3Client(environment: NodeJS.ProcessEnv, silenceMsMax: number): Client {
  const { AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, AWS_REGION, AWS_DEFAULT_REGION } = environment;
  const endpoint = URL.parse(AWS_ENDPOINT_URL_S3 || AWS_ENDPOINT_URL || 'https://s3.amazonaws.com');
  if (endpoint === null || !/^https?:$/.test(endpoint.protocol)) {
    throw new ArchiveError('AWS_ENDPOINT_URL is not a URL. Write it as in https://s3.example.org.');
  }
  const useSSL = endpoint.protocol === 'https:';
  return new Client({
    endPoint: endpoint.hostname,
    port: Number(endpoint.port),
    useSSL,
    region: AWS_REGION || AWS_DEFAULT_REGION || '',
    transport: withTimeout(useSSL ? https : http, silenceMsMax),
    ...credentials(environment),
  });
}

function credentials(environment: NodeJS.ProcessEnv): Partial<ClientOptions> {
  const { AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey } = environment;
  const { AWS_SESSION_TOKEN: sessionToken = '' } = environment;
  if (accessKey && secretKey) return { accessKey, secretKey, sessionToken };
  // The package declares this class twice, for its two module formats.
  const provider: unknown = new IamAwsProvider({});
  return { credentialsProvider: provider as NonNullable<ClientOptions['credentialsProvider']> };
}

type Transport = Pick<typeof http, 'request'>;

/** The library has no timeouts of its own. */
function withTimeout(transport: Transport, timeoutMs: number): Transport {
  function request(options: http.RequestOptions, onResponse: () => void): http.ClientRequest {
    const sent = transport.request({ ...options, timeout: timeoutMs }, onResponse);
    return sent.on('timeout', () => sent.destroy(new Error(`no answer within ${timeoutMs} ms`)));
  }
  return { request } as Transport;
}
