// Writes a summary of the saved figures into docs/internals/performance.md and the READMEs.
import { writeBlocks } from '../shared/pages.mjs';
import { formatTable, rounded } from '../shared/table.mjs';
import { idleRow, idleStopRow, rows } from './rows.mjs';
import { configurationsOf, titleOf } from './tables.mjs';

/** @import { Figures, Row } from './rows.mjs' */
/** @import { Saved } from './runner.mjs' */

/**
 * A row that both systems have run.
 * @typedef {{ title: string, sessions: number, row: Row, own: Figures, java: Figures }} Pair
 */

/** The configuration of which the page has all rows: plain sessions without a CPU limit. */
const mainTitle = '10,000';

/**
 * Leaves a block as it is if its figures are missing.
 * @param {Saved[]} saved
 * @param {string} source the date and the machine
 */
export function writePages(saved, source) {
  const pairs = pairsOf(saved, rows);
  const main = pairs.filter(({ title }) => title === mainTitle);
  const others = pairs.filter((pair) => !main.includes(pair));
  const behind = others.filter(isBehind);
  const harmed = others.filter((pair) => !behind.includes(pair) && isHarmed(pair.own));
  const idle = pairsOf(saved, [idleRow, idleStopRow]);
  const tables = [
    tableOf('With neither TLS nor a CPU limit:', main),
    tableOf('The other rows in which ZooKeeper is better:', behind),
    tableOf('The other rows in which Meerkat loses sessions, or leaves some waiting:', harmed),
  ];
  writeBlocks('docs/internals/performance.md', {
    ...(pairs.length > 0 && { crowd: [source, ...tables.flat()].join('\n\n') }),
    ...(idle.length > 0 && { 'crowd-idle': tableOf(source, idle).join('\n\n') }),
  });
  writeHeadlines(main);
}

/**
 * @param {Saved[]} saved
 * @param {readonly Row[]} wanted
 * @returns {Pair[]}
 */
function pairsOf(saved, wanted) {
  return configurationsOf(saved).flatMap((title) => {
    const equal = saved.filter(({ configuration }) => titleOf(configuration) === title);
    const sessions = equal[0]?.configuration.sessions ?? 0;
    return wanted.flatMap((row) => {
      const [own, java] = ['meerkat', 'java'].map(
        (name) => equal.find((one) => one.system === name && row.name in one.rows)?.rows[row.name],
      );
      return own && java ? [{ title, sessions, row, own, java }] : [];
    });
  });
}

/** @param {Pair} pair */
function isBehind({ own, java }) {
  const theirs = costsOf(java);
  return costsOf(own).some((cost, index) => cost > (theirs[index] ?? 0));
}

/**
 * Returns the figures of which less is better.
 * @param {Figures} figures
 */
function costsOf(figures) {
  const { perSecond = 0, p99Ms = 0, lost, lostHolderTimeoutsMs, disconnects } = figures;
  const harm = [lost, lostHolderTimeoutsMs.length, disconnects, figures.twoHoldersMs];
  return [-perSecond, p99Ms, secondsOf(figures), ...harm, figures.elections, figures.crashes];
}

/** @param {Figures} figures */
function isHarmed({ lost, lostHolderTimeoutsMs, unanswered = 0 }) {
  return lost + lostHolderTimeoutsMs.length + unanswered > 0;
}

/** @param {Figures} figures */
function secondsOf({ doneMs = Number.POSITIVE_INFINITY }) {
  return Math.round(doneMs / 100) / 10;
}

/**
 * Returns the caption and the table, or nothing without rows.
 * @param {string} caption
 * @param {Pair[]} pairs
 */
function tableOf(caption, pairs) {
  const lines = pairs.map(({ title, sessions, row, own, java }, index) => [
    title === pairs[index - 1]?.title ? '' : title,
    row.title,
    cellOf(own, java, sessions),
    cellOf(java, own, sessions),
  ]);
  const head = ['Sessions', 'Row', 'Meerkat', 'ZooKeeper'];
  return lines.length > 0 ? [caption, formatTable(head, lines, head.length)] : [];
}

/**
 * @param {Figures} figures
 * @param {Figures} other those of the other system
 * @param {number} sessions
 */
function cellOf(figures, other, sessions) {
  const { lost, disconnects, twoHoldersMs, elections, crashes, unanswered = 0 } = figures;
  const holders = figures.lostHolderTimeoutsMs.length;
  const parts = [
    resultOf(figures),
    unanswered > 0 && `${rounded(unanswered)} wait`,
    lost + holders > 0 && `lost ${lost === sessions ? 'all' : rounded(lost)} + ${holders}`,
    disconnects > 0 && `disconnected ${rounded(disconnects)}`,
    twoHoldersMs > 0 && `two holders for ${rounded(twoHoldersMs / 1000)} s`,
    elections > other.elections && `elections ${elections}`,
    crashes > 0 && `crashed ${crashes}`,
  ];
  return parts.filter(Boolean).join('; ');
}

/** @param {Figures} figures */
function resultOf(figures) {
  const { perSecond, p99Ms = 0, memberBytes, memberCores = [], doneMs } = figures;
  if (perSecond !== undefined) return `${rounded(perSecond)}/s, p99 ${rounded(p99Ms)} ms`;
  if (memberBytes !== undefined) {
    const megabytes = rounded(Math.max(...memberBytes) / 1e6);
    return `${megabytes} MB, ${rounded(Math.max(...memberCores))} cores`;
  }
  return doneMs === undefined ? '∞' : `${rounded(secondsOf(figures))} s`;
}

/** @param {Pair[]} main */
function writeHeadlines(main) {
  const [reads, leader] = ['reads', 'leader'].map((name) =>
    main.find(({ row }) => row.name === name),
  );
  if (reads === undefined || leader === undefined) return;
  const figures = [
    [reads.java, reads.own].map(({ perSecond = Number.NaN }) => perSecond),
    [leader.java, leader.own].map(secondsOf),
    [leader.java, leader.own].map(({ disconnects }) => disconnects),
  ];
  const pages = {
    'README.md': [
      `${mainTitle} clients, without TLS`,
      'Reads per second',
      'Seconds until all are served after `kill -9` of the leader',
      'Clients of the other members that this disconnects',
    ],
    'README.zh-CN.md': [
      `${mainTitle} 个客户端，不启用 TLS`,
      '每秒读请求',
      '对 leader 执行 `kill -9` 后，全部恢复服务所需的秒数',
      '其他成员上因此断开的客户端数',
    ],
  };
  for (const [path, [title = '', ...labels]] of Object.entries(pages)) {
    const lines = figures.map((row, index) => [labels[index] ?? '', ...row.map(rounded)]);
    writeBlocks(path, { crowd: formatTable([title, 'ZooKeeper', 'Meerkat'], lines) });
  }
}
