// Measures what the audit log costs in write throughput, pipelined and one at a time.
import { compareWrites } from './write-cost.mjs';

const lossPercentMax = 3;

/** With `pause`, an audit log that does not keep up cannot look fast by dropping events. */
const audited = { 'audit.enable': 'true', 'audit.overflow': 'pause', 'audit.maxFiles': 3 };

/** The second server without an audit log shows the noise of the measurement. */
const variants = [
  { name: 'none', config: {}, isBase: true },
  { name: "ZooKeeper's format", config: audited },
  { name: 'JSON', config: { ...audited, 'audit.format': 'json' } },
  { name: 'none (control)', config: {}, isBase: true },
];

/** @param {import('../run.mjs').BenchSettings} settings */
export async function audit(settings) {
  for (const depth of [50, 1]) {
    await compareWrites(
      { feature: 'audit log', variants, mix: 'set', depth, lossPercentMax },
      settings,
    );
  }
}
