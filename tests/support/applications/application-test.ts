import type { TestContext } from 'node:test';
import { Ensemble, type EnsembleOptions } from '../ensemble.ts';
import { type Application, type PeerName, peerTest } from '../peers.ts';
import type { Target } from '../server-process.ts';

/** Options of the test of an application. */
export interface ApplicationTestOptions {
  readonly application: Application;
  /** Peers besides Java and the application. */
  readonly peers?: readonly PeerName[];
  /** Adds to the options of the ensemble. It is called for each run. */
  readonly ensemble?: (target: Target) => Promise<Settings> | Settings;
  /** The members at the start. Default: those of the run. */
  readonly firstTarget?: Target;
}

type Settings = Omit<EnsembleOptions, 'voters' | 'observers'>;

const titles: Record<Target, string> = { java: 'ZooKeeper, the control', meerkat: 'Meerkat' };

/** Timeout of one run, ms. An idle machine needs a few minutes. */
const timeoutMs = 900_000;

/**
 * Registers a test twice: on three members of ZooKeeper as the control, then on three of Meerkat.
 * `APPLICATIONS_ON=java` or `meerkat` selects one. `run` gets the ensemble when it serves.
 */
export function applicationTest(
  name: string,
  options: ApplicationTestOptions,
  run: (t: TestContext, ensemble: Ensemble, target: Target) => Promise<void>,
): void {
  const { application, peers = [], firstTarget } = options;
  for (const target of selectedTargets()) {
    peerTest(
      `${name} (on ${titles[target]})`,
      ['java', 'javac', 'zookeeper.jar', `application ${application}`, ...peers],
      async (t) => {
        const settings = await options.ensemble?.(target);
        const first = firstTarget ?? target;
        const ensemble = await Ensemble.of(t, {
          ...settings,
          voters: [first, first, first],
          // The tick of ZooKeeper's sample configuration, which the applications' timeouts expect.
          config: { tickTime: 2000, ...settings?.config },
        });
        await ensemble.start();
        await run(t, ensemble, target);
      },
      { timeoutMs },
    );
  }
}

function selectedTargets(): Target[] {
  const selected = process.env.APPLICATIONS_ON;
  if (selected === undefined) return ['java', 'meerkat'];
  if (selected === 'java' || selected === 'meerkat') return [selected];
  throw new Error(
    `Cannot select members: APPLICATIONS_ON is ${selected}, expected java or meerkat`,
  );
}
