// Compares Meerkat, with and without `earlyCommits`, with ZooKeeper where users run them: in three
// zones, on network disks. Writes the figures into docs/internals/performance.md.
import { clearFactor, describeMachine, writeBlocks } from '../shared/pages.mjs';
import { withDirectory } from '../shared/servers.mjs';
import { alternateRounds } from '../shared/side-by-side.mjs';
import { fixed, formatTable, median, rounded, whole } from '../shared/table.mjs';
import { startPlain, startSecure, startZones } from './ensembles.mjs';
import { measureHandovers, measureMisses, measureWrites } from './loads.mjs';

/** @import { BenchSettings } from '../run.mjs' */
/** @import { SystemName, ZonedEnsemble, Zones } from './ensembles.mjs' */
/** @import { Turn } from './loads.mjs' */
/** @typedef {Awaited<ReturnType<typeof measureWrites>>} Writes */
/** @typedef {<Result>(measure: (turn: Turn) => Promise<Result>) => Promise<Result[][]>} Compare */

/**
 * @typedef {object} Kind
 * @property {(name: SystemName, zones: Zones) => Promise<ZonedEnsemble>} start
 * @property {string[]} loads
 */

/** @type {Record<SystemName, string>} */
const titles = { java: 'ZooKeeper', meerkat: 'Meerkat', early: 'with `earlyCommits`' };
/** @type {Record<string, Kind>} */
const kinds = {
  plain: { start: startPlain, loads: ['one', 'many', 'lock', 'missed'] },
  observer: { start: (name, zones) => startPlain(name, zones, 1), loads: ['missed'] },
  secure: { start: startSecure, loads: ['one', 'many', 'lock'] },
};
const loads = ['one', 'many', 'lock', 'missed'];
const roundTripsMs = [1, 10];
/** A file system in memory, so that a sync takes only the time that is added to it. */
const dataParent = '/dev/shm';

/** @param {BenchSettings} settings */
export async function zones(settings) {
  const names = /** @type {SystemName[]} */ (chosen(Object.keys(titles), settings.systems));
  const tables = new Tables(names, settings);
  await withDirectory(dataParent, async (directory) => {
    const network = await startZones(directory);
    try {
      for (const [kind, { start, loads: offered }] of Object.entries(kinds)) {
        const wanted = chosen(loads, settings.rows).filter((load) => offered.includes(load));
        const isChosen = chosen(Object.keys(kinds), settings.rows).includes(kind);
        if (!isChosen || wanted.length === 0) continue;
        /** @type {ZonedEnsemble[]} */
        const ensembles = [];
        try {
          for (const name of names) ensembles.push(await start(name, network));
          await measureKind(kind, wanted, ensembles, network, tables);
        } finally {
          for (const ensemble of ensembles) await ensemble.close();
        }
      }
    } finally {
      network.close();
    }
  });
  const method = `Measured on ${new Date().toISOString().slice(0, 10)}, on ${describeMachine()}:

\`\`\`sh
npm run bench -- ${process.argv.slice(2).join(' ')}
\`\`\``;
  console.log(`\n${method}\n\n${tables.format()}\n`);
  if (settings.systems !== undefined || settings.rows !== undefined) return;
  writeBlocks('docs/internals/performance.md', { zones: `${method}\n\n${tables.summary()}` });
}

/**
 * Returns those of `all` that an option names, or all if it names none of them.
 * @param {string[]} all
 * @param {string[] | undefined} named
 */
function chosen(all, named) {
  const some = all.filter((name) => named?.includes(name));
  return some.length > 0 ? some : all;
}

/**
 * @param {string} kind
 * @param {string[]} wanted its loads
 * @param {ZonedEnsemble[]} ensembles
 * @param {Zones} zones
 * @param {Tables} tables
 */
async function measureKind(kind, wanted, ensembles, zones, tables) {
  const { settings } = tables;
  const { connections } = settings;
  /** @type {(measure: (turn: Turn) => Promise<unknown>) => Promise<unknown>} */
  const warmUp = (measure) =>
    alternateRounds(ensembles, { ...settings, rounds: 0 }, (ensemble, { seconds }) =>
      measure({ zones, ensemble, seconds }),
    );
  /** @type {Compare} */
  const compare = (measure) =>
    alternateRounds(ensembles, { ...settings, warmUpSeconds: 0 }, (ensemble, { seconds }) =>
      measure({ zones, ensemble, seconds }),
    );
  const writeMany = (/** @type {Turn} */ turn) => measureWrites(turn, connections);
  // Without a delay, the members compile soonest.
  zones.setRoundTrip(0);
  await warmUp(writeMany);
  if (wanted.includes('lock') || wanted.includes('missed')) await warmUp(measureHandovers);
  for (const roundTripMs of roundTripsMs) {
    zones.setRoundTrip(roundTripMs);
    const where = [kind, `${roundTripMs} ms`];
    console.error(`Measuring ${where.join(', ')} ...`);
    if (wanted.includes('one')) {
      tables.addWrites([...where, '1'], await compare((turn) => measureWrites(turn, 1)));
    }
    if (wanted.includes('many')) {
      tables.addWrites([...where, `${connections}`], await compare(writeMany));
    }
    if (wanted.includes('lock')) tables.addHandovers(where, await compare(measureHandovers));
    if (!wanted.includes('missed')) continue;
    tables.addMisses([...where, '0'], await compare(measureMisses));
    const besideWrites = async (/** @type {Turn} */ turn) =>
      (await Promise.all([measureMisses(turn), writeMany(turn)]))[0];
    tables.addMisses([...where, `${connections}`], await compare(besideWrites));
  }
}

/** Collects the rows. Each method takes the results of all rounds, by system. */
class Tables {
  /** @type {Record<'rates' | 'times' | 'handovers' | 'misses', string[][]>} */
  #rows = { rates: [], times: [], handovers: [], misses: [] };
  /** The rows of the page, by figure. @type {Map<string, string[][]>} */
  #summary = new Map();

  /**
   * @param {SystemName[]} names
   * @param {BenchSettings} settings
   */
  constructor(names, settings) {
    this.names = names;
    this.settings = settings;
  }

  /**
   * @param {string[]} labels
   * @param {Writes[][]} results
   */
  addWrites(labels, results) {
    const mediansOf = (/** @type {keyof Writes} */ key) =>
      results.map((rounds) => median(rounds.map((round) => round[key])));
    const [rates, p99s, costs] = [
      mediansOf('perSecond'),
      mediansOf('p99Ms'),
      mediansOf('processorUs'),
    ];
    const medians = mediansOf('medianMs');
    const times = medians.map(
      (ms, at) => `${fixed(ms, 1)} / ${fixed(p99s[at] ?? 0, 1)} / ${whole(costs[at] ?? 0)}`,
    );
    this.#rows.rates.push([...labels, ...this.#withRatios(rates)]);
    this.#rows.times.push([...labels, ...times]);
    const clients = labels[2] === '1' ? 'one client' : `${labels[2]} clients`;
    this.#summarizeRates(`writes per second, ${clients}`, labels, rates);
    this.#summarizeCosts(`median of a write in ms, ${clients}`, labels, medians);
    this.#summarizeCosts(`p99 of a write in ms, ${clients}`, labels, p99s);
    this.#summarizeCosts(`processor time of a write in µs, ${clients}`, labels, costs);
  }

  /**
   * @param {string[]} labels
   * @param {number[][]} results
   */
  addHandovers(labels, results) {
    const rates = results.map(median);
    this.#rows.handovers.push([...labels, ...this.#withRatios(rates)]);
    this.#summarizeRates('turns of a lock per second', labels, rates);
  }

  /**
   * @param {string[]} labels
   * @param {{ reads: number, misses: number }[][]} results
   */
  addMisses(labels, results) {
    const totals = results.map((rounds) => {
      const [misses = 0, reads = 0] = /** @type {const} */ (['misses', 'reads']).map((key) =>
        rounds.reduce((sum, round) => sum + round[key], 0),
      );
      return { percent: fixed((100 * misses) / reads, 1), reads };
    });
    const cells = totals.map(({ percent, reads }) => `${percent} % of ${whole(reads)}`);
    this.#rows.misses.push([...labels, ...cells]);
    const figure = `reads that miss a write in %, ${labels[2]} other writers`;
    const percents = totals.map(({ percent }) => Number(percent));
    // The plain ensemble shows the usual share.
    if (labels[0] === 'plain' && labels[1] === `${roundTripsMs[0]} ms`) {
      this.#summarize(figure, labels, percents);
    } else this.#summarizeCosts(figure, labels, percents);
  }

  format() {
    const { rates, times, handovers, misses } = this.#rows;
    const systems = this.names.map((name) => titles[name]);
    const head = ['Ensemble', 'Round trip', 'Clients'];
    /** @type {[string, string[], string[][]][]} */
    const tables = [
      ['Writes per second, and their ratio to ZooKeeper:', head, rates],
      ['The median and the p99 of a write in ms, and its processor time in µs:', head, times],
      ['Handovers of a lock per second:', head.slice(0, 2), handovers],
      [
        'Reads that miss a write of which their client was told:',
        ['Ensemble', 'Round trip', 'Other writers'],
        misses,
      ],
    ];
    return tables
      .filter(([, , rows]) => rows.length > 0)
      .map(([title, labels, rows]) => `${title}\n\n${formatTable([...labels, ...systems], rows)}`)
      .join('\n\n');
  }

  /** Returns the table of the page, with the rates first. It needs all systems. */
  summary() {
    const rankOf = (/** @type {string} */ figure) => (figure.includes('per second') ? 0 : 1);
    const figures = [...this.#summary].sort(([a], [b]) => rankOf(a) - rankOf(b));
    const rows = figures.flatMap(([figure, own]) =>
      own.map((row, index) => [index === 0 ? figure : '', ...row]),
    );
    return formatTable(['Figure', 'Ensemble', 'Round trip', ...Object.values(titles)], rows, 2);
  }

  /**
   * Keeps the rates of the secure ensemble, and those in which ZooKeeper is clearly better.
   * @param {string} figure
   * @param {string[]} labels
   * @param {number[]} rates
   */
  #summarizeRates(figure, labels, rates) {
    const isBehind = rates.some((rate) => rate * clearFactor < (rates[0] ?? 0));
    if (isBehind || labels[0] === 'secure') this.#summarize(figure, labels, rates);
  }

  /**
   * Keeps the figures in which ZooKeeper is clearly lower.
   * @param {string} figure
   * @param {string[]} labels
   * @param {number[]} costs
   */
  #summarizeCosts(figure, labels, costs) {
    const isBehind = costs.some((cost) => cost > (costs[0] ?? 0) * clearFactor);
    if (isBehind) this.#summarize(figure, labels, costs);
  }

  /**
   * @param {string} figure
   * @param {string[]} labels
   * @param {number[]} values
   */
  #summarize(figure, labels, values) {
    const row = [...labels.slice(0, 2), ...values.map(rounded)];
    this.#summary.set(figure, [...(this.#summary.get(figure) ?? []), row]);
  }

  /** @param {number[]} rates */
  #withRatios(rates) {
    const base = this.names[0] === 'java' ? rates[0] : undefined;
    return rates.map((rate, at) =>
      base === undefined || at === 0 ? whole(rate) : `${whole(rate)} (${fixed(rate / base, 2)})`,
    );
  }
}
