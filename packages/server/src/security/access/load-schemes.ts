import { dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type AuthProvider, builtInSchemes, type SchemeHost } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import { ConfigurationError } from '../../configuration/settings/configuration-error.ts';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import type { Log } from '../../logging/log.ts';
import { findDigestHash } from './digest-hash.ts';
import { guardProvider } from './guard-provider.ts';

/**
 * Finds the hash function of the digest scheme, and loads the modules of `authProvider.N`.
 *
 * @throws ConfigurationError when one of them cannot be used
 */
export async function loadSchemes(config: ServerConfig, log: Log): Promise<SchemeHost> {
  const place = { file: config.file ?? 'arguments', line: 0 };
  const { algorithm } = config.replica.digestAuth;
  const digestHash = findDigestHash(algorithm);
  if (digestHash === null) {
    throw new ConfigurationError(
      place,
      `Cannot start: DigestAuthenticationProvider.digestAlg is "${algorithm}", expected a hash function that Node supports, such as SHA1 or SHA-256`,
    );
  }
  const authProviders: AuthProvider[] = [];
  for (const module of config.authProviderModules) {
    const file = resolve(dirname(config.file ?? '.'), module);
    try {
      const taken = [...builtInSchemes, ...authProviders.map(({ scheme }) => scheme)];
      const provider = await importProvider(file, taken);
      authProviders.push(guardProvider(provider, log));
      log.info('authentication provider loaded', { scheme: provider.scheme, file });
    } catch (error) {
      const reason = errorText(error);
      throw new ConfigurationError(
        place,
        `Cannot load the authProvider ${file}: ${reason}; see docs/reference/security.md#add-your-own-scheme`,
      );
    }
  }
  const { certificateScheme } = config.replica.access;
  if (!['x509', ...authProviders.map(({ scheme }) => scheme)].includes(certificateScheme)) {
    throw new ConfigurationError(
      place,
      `Cannot start: ssl.authProvider is "${certificateScheme}", expected x509 or the scheme of a module in authProvider.N`,
    );
  }
  return { digestHash, authProviders };
}

async function importProvider(file: string, taken: readonly string[]): Promise<AuthProvider> {
  const module = (await import(pathToFileURL(file).href)) as { default?: Partial<AuthProvider> };
  const provider = module.default ?? {};
  const { scheme } = provider;
  if (typeof scheme !== 'string' || !/^[\w.-]{1,32}$/.test(scheme)) {
    throw new Error('its default export needs a scheme of up to 32 letters, digits, _, . and -');
  }
  if (taken.includes(scheme)) throw new Error(`the scheme ${scheme} exists already`);
  for (const name of ['authenticate', 'matches', 'isValid'] as const) {
    if (Object.prototype.toString.call(provider[name]) !== '[object Function]') {
      throw new Error(`its default export needs the method ${name}, which must not be async`);
    }
  }
  return provider as AuthProvider;
}
