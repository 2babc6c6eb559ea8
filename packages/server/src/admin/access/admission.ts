import { ApiError, type Visitor } from '@meerkat/admin';
import { isLoopback } from '../../base/loopback.ts';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';

/**
 * Returns why the client ports would refuse a client like this visitor, whatever the ACLs say; null
 * if they would serve it.
 */
export function admissionRefusal(
  { clientTls, replica }: ServerConfig,
  hasPlainPort: boolean,
  { ids, secure, address }: Visitor,
): ApiError | null {
  const has = (scheme: string): boolean => ids.some((id) => id.scheme === scheme);
  if (!hasPlainPort && clientTls.clientAuth === 'need' && !has('x509')) {
    return new ApiError(
      'NOTSIGNEDIN',
      'This server shows its data only to clients with a certificate.',
      'Use HTTPS with a client certificate, or use meerkat shell.',
    );
  }
  if (!hasPlainPort && !secure && !isLoopback(address)) {
    return new ApiError(
      'FORBIDDEN',
      'This server sends its data to other machines only with TLS.',
      'Use HTTPS.',
    );
  }
  const { requiredSchemes } = replica.access;
  if (requiredSchemes.length === 0 || requiredSchemes.some(has)) return null;
  return new ApiError(
    'NOTSIGNEDIN',
    `This server shows its data only to clients that sign in with ${requiredSchemes.join(' or ')}.`,
    requiredSchemes.every((scheme) => scheme === 'sasl')
      ? 'SASL does not work over HTTP. Use meerkat shell.'
      : 'Sign in. For x509, use HTTPS with a client certificate.',
  );
}
