import { type AccessConfig, defaultAccessConfig } from '../../base/access-config.ts';
import { defaultReplicaConfig } from '../../base/replica-config.ts';
import type { AuthProvider } from '../auth-provider.ts';
import type { Schemes } from '../scheme.ts';
import { createSchemes } from '../scheme-table.ts';

/** Returns the schemes of the default configuration with some changes. */
export function testSchemes(
  access: Partial<AccessConfig> = {},
  authProviders: readonly AuthProvider[] = [],
): Schemes {
  const config = { ...defaultReplicaConfig, access: { ...defaultAccessConfig, ...access } };
  return createSchemes(config, { digestHash: (bytes) => bytes, authProviders });
}
