import {
  defaultEnsembleConfig,
  type EnsembleConfig,
  type Limits,
  type ReplicaConfig,
  type SnapshotConfig,
} from '@meerkat/engine';
import type { SeededRandom } from '@meerkat/world';
import type { DrawnTuning } from './drawn-tuning.ts';

/** Settings that most ensembles leave at their defaults. The checkers have to know some of them. */
export interface RareSettings {
  readonly ensemble?: Partial<EnsembleConfig>;
  readonly snapshot?: Partial<SnapshotConfig>;
  readonly txnLog?: Partial<ReplicaConfig['txnLog']>;
  readonly limits?: Partial<Limits>;
  /** `maxSessionTimeout` of the members with odd ids, as during a rolling change of that key. */
  readonly oddSessionTicksMax?: number;
}

/** Changes some of the defaults in a fifth of the ensembles. */
export function drawRareSettings(random: SeededRandom, tuning: DrawnTuning): RareSettings {
  if (!random.percent(20)) return {};
  const maybe = <Settings>(settings: Settings) => (random.percent(45) ? settings : {});
  const { election } = { ...defaultEnsembleConfig, ...tuning.ensemble };
  return {
    ensemble: {
      ...maybe({ syncLimitTicks: 2 + random.below(7) }),
      ...maybe({ initLimitTicks: 5 + random.below(11) }),
      ...maybe({ leaderServes: false }),
      ...maybe({ eagerAclCheck: true }),
      ...maybe({ observerMasterBytesMax: 5000 + random.below(30_000) }),
      ...maybe({ election: { ...election, multiAddressEnabled: true } }),
    },
    snapshot: maybe({ compression: 'gzip' } as const),
    txnLog: maybe({ snapSizeLimitKb: 8 + random.below(56) }),
    limits: maybe({ setAsideMax: 1 + random.below(3), setAsideBytesMax: random.below(50_000) }),
    ...maybe({ oddSessionTicksMax: 3 }),
  };
}

/** `initLimit` and `syncLimit` of an ensemble, from which the checkers compute their deadlines. */
export type LimitTicks = Pick<EnsembleConfig, 'initLimitTicks' | 'syncLimitTicks'>;

/**
 * Returns the limits for deadlines that also have to cover the injected delays and the timeouts of
 * an election. Those do not shrink with the limits, so neither limit counts less than its default.
 */
export function patientLimitsOf({ rare }: { readonly rare?: RareSettings }): LimitTicks {
  const atLeastDefault = (name: keyof LimitTicks): number =>
    Math.max(defaultEnsembleConfig[name], rare?.ensemble?.[name] ?? 0);
  return {
    initLimitTicks: atLeastDefault('initLimitTicks'),
    syncLimitTicks: atLeastDefault('syncLimitTicks'),
  };
}
