import { Secret } from '@meerkat/protocol';
import type { Oracle } from '../quorum/quorum-verifier.ts';
import {
  defaultEnsembleConfig,
  type ElectionConfig,
  type EnsembleConfig,
} from './ensemble-config.ts';
import type { Limits } from './limits.ts';
import type { DigestAuthConfig, ReplicaConfig } from './replica-config.ts';
import { defaultThresholds, type Thresholds } from './thresholds.ts';

/**
 * The settings of a replica as a program passes them. The program may be written for an earlier
 * release, which had fewer settings and other names.
 */
export interface ReplicaSettings
  extends Partial<Omit<ReplicaConfig, 'digestAuth' | 'ensemble' | 'limits'>> {
  readonly digestAuth?: Omit<DigestAuthConfig, 'superDigest'> & {
    readonly superDigest: Secret | string | null;
  };
  readonly ensemble?: EnsembleSettings | null;
  readonly limits?: Partial<DeclaredReplicaConfig['limits']>;
}

/** A `ReplicaConfig` as programs see it. The thresholds are internal, and may change. */
export interface DeclaredReplicaConfig extends Omit<ReplicaConfig, 'limits'> {
  readonly limits: Omit<Limits, keyof Thresholds>;
}

interface EnsembleSettings extends Partial<Omit<EnsembleConfig, 'election' | 'oracle'>> {
  readonly myId: number;
  readonly members: EnsembleConfig['members'];
  readonly election?: Partial<ElectionConfig>;
  readonly oracle?: Partial<Oracle> | null;
}

/** Returns a configuration with the engine's thresholds. */
export function completeReplicaConfig(config: DeclaredReplicaConfig): ReplicaConfig {
  return { ...config, limits: { ...defaultThresholds, ...config.limits } };
}

/** Replaces deprecated names, and takes the missing settings from `base`. */
export function applyReplicaSettings(
  base: ReplicaConfig,
  settings: ReplicaSettings,
): ReplicaConfig {
  const { digestAuth = base.digestAuth, ensemble = base.ensemble } = settings;
  const { superDigest } = digestAuth;
  const { authIdCharactersMax, ...limits } = { ...base.limits, ...settings.limits };
  return {
    ...base,
    ...settings,
    digestAuth: {
      ...digestAuth,
      superDigest: typeof superDigest === 'string' ? new Secret(superDigest) : superDigest,
    },
    ensemble: ensemble === null ? null : ensembleOf(ensemble),
    limits: { ...limits, authIdBytesMax: authIdCharactersMax ?? limits.authIdBytesMax },
  };
}

function ensembleOf(settings: EnsembleSettings): EnsembleConfig {
  const { oracle = null } = settings;
  const isChosen = (): boolean => (oracle?.isChosen?.() ?? oracle?.isGranted?.()) === true;
  return {
    ...defaultEnsembleConfig,
    ...settings,
    election: { ...defaultEnsembleConfig.election, ...settings.election },
    oracle: oracle === null ? null : { isChosen },
  };
}
