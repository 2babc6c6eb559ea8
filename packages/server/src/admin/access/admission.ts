import { isLoopback } from '../../base/loopback.ts';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import { ApiError } from '../base/api-error.ts';
import type { Visitor } from '../base/visitor.ts';

/** Returns why the secure client port would not even connect with this visitor. */
export function tlsRefusal(
  { clientTls }: ServerConfig,
  { ids, secure, address }: Visitor,
): ApiError | null {
  if (clientTls.clientAuth === 'need' && !ids.some(({ scheme }) => scheme === 'x509')) {
    return new ApiError(
      'NOTSIGNEDIN',
      'This server shows its data only to clients with a certificate.',
      'Use meerkat shell. Or set admin.forceHttps=true, admin.needClientAuth=true and admin.stores=client, and present a certificate.',
    );
  }
  if (!secure && !isLoopback(address)) {
    return new ApiError(
      'FORBIDDEN',
      'This server sends its data to other machines only with TLS.',
      'Use HTTPS.',
    );
  }
  return null;
}

/** Returns why `enforce.auth.*` or `sessionRequireClientSASLAuth` would refuse this visitor. */
export function schemeRefusal({ replica }: ServerConfig, { ids }: Visitor): ApiError | null {
  const has = (scheme: string): boolean => ids.some((id) => id.scheme === scheme);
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
