// Draws pairs of bars as SVG.
import { ratio, whole } from '../shared/table.mjs';

/** @typedef {{ name: string, java: number, meerkat: number }} Pair */

const left = 220;
const top = 62;
const barWidthMax = 340;
const pairHeight = 40;
const colors = { java: '#8c959f', meerkat: '#c2610c' };

/**
 * Each pair has a scale of its own.
 * @param {string} title
 * @param {Pair[]} pairs
 */
export function drawChart(title, pairs) {
  const height = top + pairs.length * pairHeight + 4;
  const bars = pairs.map((pair, index) => {
    const largest = Math.max(pair.java, pair.meerkat);
    return drawPair(pair, top + index * pairHeight, barWidthMax / largest);
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="720" height="${height}" viewBox="0 0 720 ${height}" font-family="system-ui, sans-serif" font-size="12" fill="#1f2328">`,
    `<title>${title}</title>`,
    `<rect width="720" height="${height}" rx="8" fill="#fff"/>`,
    `<text x="16" y="24" font-size="14" font-weight="600">${title} (a scale for each pair)</text>`,
    drawBar(left, 36, 14, colors.java, 'ZooKeeper'),
    drawBar(left + 110, 36, 14, colors.meerkat, 'Meerkat'),
    ...bars,
    '</svg>\n',
  ].join('\n');
}

/** @type {(pair: Pair, y: number, factor: number) => string} */
const drawPair = ({ name, java, meerkat }, y, factor) =>
  `<text x="${left - 10}" y="${y + 19}" text-anchor="end">${name}</text>` +
  drawBar(left, y, java * factor, colors.java, whole(java)) +
  drawBar(
    left,
    y + 16,
    meerkat * factor,
    colors.meerkat,
    `${whole(meerkat)} (${ratio(meerkat, java)})`,
  );

/** @type {(x: number, y: number, width: number, color: string, label: string) => string} */
const drawBar = (x, y, width, color, label) =>
  `<rect x="${x}" y="${y}" width="${Math.round(width)}" height="14" rx="2" fill="${color}"/>` +
  `<text x="${Math.round(x + width + 6)}" y="${y + 11}">${label}</text>`;
