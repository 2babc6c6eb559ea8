// Runs the benchmarks that need Chromium.
import { existsSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { printTable, targetResult, whole } from './table.mjs';

/** @import { Browser, Page } from 'playwright-core' */
/** @typedef {[name: string, ms: number, targetMs: number]} Result */

const executablePath = process.env.CHROMIUM ?? '/usr/bin/chromium';

/**
 * Calls `measure` with an empty page, and prints its results.
 * @param {string} title
 * @param {(page: Page, browser: Browser) => Promise<Result[]>} measure
 */
export async function measureInBrowser(title, measure) {
  if (!existsSync(executablePath))
    return console.log(`${title}: skipped without ${executablePath}`);
  const browser = await chromium.launch({ executablePath, args: ['--disable-gpu'] });
  try {
    const page = await browser.newPage({ locale: 'en', viewport: { width: 1440, height: 900 } });
    // A new browser loads its fonts and starts its processes with the first page.
    await page.setContent('Meerkat');
    await page.screenshot();
    const rows = (await measure(page, browser)).map(([name, ms, targetMs]) => [
      name,
      `${ms < 20 ? ms.toFixed(1) : whole(ms)} ms`,
      `${whole(targetMs)} ms`,
      targetResult(ms <= targetMs),
    ]);
    printTable(title, ['', 'measured', 'target', ''], rows);
  } finally {
    await browser.close();
  }
}
