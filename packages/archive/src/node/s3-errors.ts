import { STATUS_CODES } from 'node:http';
import type { S3ServiceException } from '@aws-sdk/client-s3';
import { errorText } from '@meerkat/protocol';
import { StoreError } from '../store/store-errors.ts';
import { ProxyError } from './proxy-variables.ts';

/** The credential chain has failed. The cause is the error of the SDK. */
export class CredentialsError extends Error {}

/** The answer that has caused an error of the SDK. Without an answer, no field has a value. */
export interface Answer {
  readonly status: number | undefined;
  /** S3's code, such as `NoSuchKey`. A page of a proxy has none. */
  readonly code: string | undefined;
  /** The region of the bucket. */
  readonly region: string | undefined;
}

/** Returns what the service has answered. */
export function answerOf(error: unknown): Answer {
  const { $response, Code, Region } = Object(error) as Partial<S3ServiceException> & {
    Code?: string;
    Region?: string;
  };
  const region = $response?.headers['x-amz-bucket-region'] ?? Region;
  return { status: $response?.statusCode, code: Code, region };
}

/** Whether a service has refused a request for a feature that it lacks. */
export function isNotImplemented(error: unknown): boolean {
  const { status, code } = answerOf(error);
  return status === 501 || code === 'NotImplemented';
}

/** Explains the failure of a request. */
export function s3Error(action: string, error: unknown): StoreError {
  if (!(error instanceof CredentialsError)) {
    const failure = new StoreError(action, reasonOf(error), adviceFor(error));
    failure.isForbidden = answerOf(error).status === 403;
    return failure;
  }
  return new StoreError(
    action,
    `there are no credentials for S3: ${missingCredentials(error.cause)}`,
    error.cause instanceof ProxyError
      ? adviceFor(error.cause)
      : 'Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or check AWS_PROFILE or the role.',
  );
}

function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return reasonOf(error.errors[0]);
  if (error instanceof ProxyError && error.cause)
    return `${error.message}: ${reasonOf(error.cause)}`;
  const { status = 0, code } = answerOf(error);
  const text = firstLine(errorText(error));
  if (status >= 300) {
    if (code === undefined) return `HTTP ${status} ${STATUS_CODES[status] ?? ''}`.trim();
    return `HTTP ${status} ${firstLine(String(code))}${text === 'UnknownError' ? '' : `: ${text}`}`;
  }
  // These texts of the SDK and of Node are written for programmers.
  const limit = /^@smithy.* (\d+ ms)/.exec(text)?.[1];
  if (limit !== undefined) return `no answer within ${limit}`;
  if (text.startsWith('@aws-sdk XML')) return "the answer is not S3's XML";
  return text === 'aborted' ? 'the answer broke off' : text;
}

/** The text may come from the service, so it loses its control characters. */
function firstLine(text: string): string {
  return text.replace(/\.?(\r?\n.*)?$/s, '').replace(/\p{Cc}/gu, ' ');
}

function adviceFor(error: unknown): string {
  const { status = 0, code } = answerOf(error);
  if (isNotImplemented(error)) {
    return 'A service without If-None-Match needs `meerkat backup init --only-from <server id>`.';
  }
  if (status >= 500 || status === 409 || status === 429) return 'Try again later.';
  if (status === 0 && /certificate/.test(reasonOf(error))) {
    return 'Check AWS_ENDPOINT_URL, or name a private authority in NODE_EXTRA_CA_CERTS.';
  }
  if (error instanceof ProxyError || status === 407) {
    return 'Check HTTPS_PROXY or HTTP_PROXY with its password, or add the service to NO_PROXY.';
  }
  if (status < 300 || code === undefined) {
    return 'Check AWS_ENDPOINT_URL, AWS_REGION, the network, and any proxy before the service.';
  }
  if (code === 'InvalidObjectState') {
    return 'Restore the object from its archive, and keep lifecycle rules and Intelligent-Tiering from archiving the store.';
  }
  if (/\bkms[.:]/i.test(reasonOf(error))) {
    return "Check that the bucket's KMS key is enabled, and grant kms:GenerateDataKey and kms:Decrypt for it.";
  }
  if (status === 403) return 'Check the credentials, and their permissions for the bucket.';
  return 'Check the name of the bucket, the credentials, AWS_REGION and AWS_ENDPOINT_URL.';
}

/** The chain drops the errors of the sources that it skips, so the variables have to tell. */
function missingCredentials(cause: unknown): string {
  if (!errorText(cause).includes('from any providers')) return reasonOf(cause);
  const { AWS_PROFILE, AWS_WEB_IDENTITY_TOKEN_FILE, AWS_ROLE_ARN } = process.env;
  const { AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, AWS_CONTAINER_CREDENTIALS_FULL_URI } =
    process.env;
  const container = AWS_CONTAINER_CREDENTIALS_RELATIVE_URI || AWS_CONTAINER_CREDENTIALS_FULL_URI;
  if (AWS_PROFILE) return `the profile ${AWS_PROFILE} does not exist or has none`;
  if (AWS_WEB_IDENTITY_TOKEN_FILE && !AWS_ROLE_ARN) return 'the web identity lacks AWS_ROLE_ARN';
  if (container) return `the container's service at ${container} has given none`;
  return 'the variables and ~/.aws have no keys, and no role of the machine was found';
}
