import type { AuthProvider } from '@meerkat/engine';
import type { Log } from '../../logging/log.ts';

/**
 * Protects the engine from mistakes in a provider. The provider gets copies of its arguments. An
 * exception or a result of the wrong type is logged, and counts as a refusal.
 */
export function guardProvider(provider: AuthProvider, log: Log): AuthProvider {
  const { scheme } = provider;

  function call<Result>(
    method: string,
    isResult: (value: unknown) => value is Result,
    run: () => unknown,
  ): Result | null {
    let problem = 'its result has the wrong type';
    try {
      const result = run();
      if (isResult(result)) return result;
      // An unhandled rejection would stop the server.
      if (result instanceof Promise) result.catch(() => {});
    } catch (error) {
      problem = withoutMessage(error);
    }
    log.warnRateLimited(
      `provider ${scheme} ${method}`,
      'an authentication provider has failed, which counts as a refusal; correct its module',
      { scheme, method, problem },
    );
    return null;
  }

  return {
    scheme,
    authenticate(credentials, { address, port, secure, authIds }) {
      const client = { address, port, secure, authIds: authIds.map((id) => ({ ...id })) };
      // The credentials are a view of the buffer that all connections share.
      const copy = new Uint8Array(credentials);
      return call('authenticate', isIdsOrNull, () => provider.authenticate(copy, client));
    },
    matches: (id, aclId) => call('matches', isBoolean, () => provider.matches(id, aclId)) ?? false,
    isValid: (aclId) => call('isValid', isBoolean, () => provider.isValid(aclId)) ?? false,
  };
}

function isBoolean(value: unknown): value is boolean {
  return typeof value === 'boolean';
}

function isIdsOrNull(value: unknown): value is readonly string[] | null {
  if (!Array.isArray(value)) return value === null;
  // `findIndex` also visits the holes of an array.
  return value.findIndex((id) => typeof id !== 'string') === -1;
}

/** Describes an exception by its class and place. Its message may quote the credentials. */
function withoutMessage(error: unknown): string {
  if (!(error instanceof Error)) return 'it has thrown a value that is no Error';
  const frames =
    String(error.stack)
      .replace(error.message, '')
      .match(/(?<=^ {4})at .*/gm) ?? [];
  return `it has thrown ${error.name} ${frames.slice(0, 3).join(' ')}`;
}
