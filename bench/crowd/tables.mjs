// Formats the figures of a run, with the systems side by side.
import { fixed, formatTable, megabytes, rounded, whole } from '../shared/table.mjs';
import { idleRow, idleStopRow, rows } from './rows.mjs';

/** @import { Figures } from './rows.mjs' */
/** @import { Result } from './runner.mjs' */
/** @import { Configuration } from './stage.mjs' */

/** @typedef {{ name: string, title: string }} Column */

const legend =
  'Harm: elections / sessions lost, of Java and kazoo + of Curator + of the lock holders / disconnects of bystanders / s with two holders.';

/** @param {Configuration} configuration */
export function titleOf({ members, sessions, hasTls, cores }) {
  const parts = [whole(sessions), hasTls && 'TLS', cores > 0 && `${cores} cores`];
  return [...parts, members !== 3 && `${members} members`].filter(Boolean).join(', ');
}

/**
 * Returns the table of the loads and faults, or that of the idle sessions; empty without figures.
 * @param {Result[]} results
 * @param {Column[]} systems
 * @param {'crowd' | 'crowd-idle'} scenario
 */
export function formatResults(results, systems, scenario) {
  const columns = systems.filter(({ name }) => results.some(({ system }) => system === name));
  const lines = configurationsOf(results).flatMap((title) => {
    const own = results.filter(({ configuration }) => titleOf(configuration) === title);
    return (scenario === 'crowd' ? rows : [idleRow, idleStopRow])
      .filter(({ name }) => own.some((one) => name in one.rows))
      .map((row, index) => {
        const of = (/** @type {string} */ name) =>
          own.find((one) => one.system === name && row.name in one.rows)?.rows[row.name];
        const cells = columns.flatMap(({ name }) => [harmOf(of(name)), resultOf(of(name))]);
        return [index === 0 ? title : '', row.title, ...cells, compare(of('meerkat'), of('java'))];
      });
  });
  if (lines.length === 0) return '';
  const head = columns.flatMap(({ title }) => [`${title}: harm`, 'result']);
  return `${legend}\n\n${formatTable(['Sessions', 'Row', ...head, 'Meerkat ÷ ZooKeeper'], lines)}`;
}

/** @param {Result[]} results */
export function configurationsOf(results) {
  const sorted = results
    .map(({ configuration }) => configuration)
    .sort(
      (a, b) =>
        a.sessions - b.sessions ||
        Number(a.hasTls) - Number(b.hasTls) ||
        a.cores - b.cores ||
        a.members - b.members,
    );
  return [...new Set(sorted.map(titleOf))];
}

/** @param {Figures | undefined} figures */
export function harmOf(figures) {
  if (figures === undefined) return '-';
  const { elections, lost, lostCurator, disconnects, twoHoldersMs, crashes } = figures;
  const twoHolders = twoHoldersMs === 0 ? '0' : fixed(twoHoldersMs / 1000, 2);
  const harm = [
    elections,
    [lost - lostCurator, lostCurator, figures.lostHolderTimeoutsMs.length].map(whole).join('+'),
    whole(disconnects),
  ];
  return [...harm, twoHolders].join(' / ') + (crashes > 0 ? `, ${crashes} crashed` : '');
}

/** @param {Figures | undefined} figures */
export function resultOf(figures) {
  if (figures === undefined) return '-';
  const { membersUs } = figures;
  return speedOf(figures) + (membersUs === undefined ? '' : `; ${rounded(membersUs)} µs each`);
}

/** @param {Figures} figures */
function speedOf(figures) {
  const { perSecond, p99Ms = 0, memberBytes, memberCores = [], doneMs, unanswered = 0 } = figures;
  if (perSecond !== undefined) return `${whole(perSecond)}/s, p99 ${whole(p99Ms)} ms`;
  if (memberBytes !== undefined) {
    return `${megabytes(Math.max(...memberBytes))}, ${fixed(Math.max(...memberCores), 2)} cores`;
  }
  if (doneMs !== undefined) return `${fixed(doneMs / 1000, 1)} s`;
  return unanswered > 0 ? `∞ (${whole(unanswered)} wait)` : '∞';
}

/**
 * @param {Figures | undefined} own
 * @param {Figures | undefined} java
 */
function compare(own, java) {
  if (own === undefined || java === undefined) return '-';
  const ratioOf = (/** @type {(figures: Figures) => number | undefined} */ pick) =>
    fixed((pick(own) ?? Number.NaN) / (pick(java) ?? Number.NaN), 2);
  if (own.perSecond !== undefined) {
    return `rate ${ratioOf((one) => one.perSecond)}, p99 ${ratioOf((one) => one.p99Ms)}`;
  }
  if (own.memberBytes !== undefined) {
    const memory = ratioOf(({ memberBytes = [] }) => Math.max(...memberBytes));
    return `memory ${memory}, cores ${ratioOf(({ memberCores = [] }) => Math.max(...memberCores))}`;
  }
  // The time of the remaining sessions would look like an advantage.
  if (own.lost > java.lost) return 'loses more';
  return `time ${ratioOf((one) => one.doneMs)}`;
}
