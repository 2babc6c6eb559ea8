// `npm run simulate -- --seed N --open`: runs a seed in Node, then opens it in the seed player,
// which runs it again and compares the hashes.
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { runPlayground } from '#packages/cli/src/commands/playground/run-playground.ts';
import { isSeedOptions } from '#packages/playground/src/seeds/checks.ts';
import { seedLimits } from '#packages/playground/src/seeds/limits.ts';
import { encodeSeedLink } from '#packages/playground/src/seeds/seed-link.ts';
import { simulateOptions } from '#packages/simulator/src/simulate-options.ts';
import { root } from '../shared/set-up.mjs';

process.exitCode = await openSeed(process.argv.slice(2).filter((arg) => arg !== '--open'));

/**
 * @param {string[]} args
 * @returns {Promise<number>} the exit code
 */
async function openSeed(args) {
  const { values } = parseArgs({ args, options: simulateOptions });
  const options = { ...values, seed: Number(values.seed) };
  if (values.backup || values.subtree) {
    const [what, option] = values.backup ? ['backups', '--backup'] : ['subtrees', '--subtree'];
    console.error(`The seed player does not show ${what}. Omit --open or ${option}.`);
    return 2;
  }
  const [unknown] = Object.entries(values).filter(([name, value]) => {
    return value && ['files', 'handshakes', 'strict', 'without'].includes(name);
  });
  if (unknown !== undefined) {
    console.error(`The seed player has no option --${unknown[0]}. Omit it, or omit --open.`);
    return 2;
  }
  if (!isSeedOptions(options)) {
    console.error(
      `Cannot open a seed: the options are "${args.join(' ')}", expected --seed N, names of ` +
        `existing recipes and faults, and at most ${seedLimits.membersMax} voters or spares`,
    );
    return 2;
  }
  const { hash, recipe } = await simulate(args);
  // The simulator has printed the reason.
  if (hash === undefined) return 1;

  // A build of its own stays the same while the sources change, and may contain any fault.
  const outdir = mkdtempSync(join(tmpdir(), 'meerkat-seed-'));
  try {
    if (!buildPlayground({ outdir, recipe, fault: values.fault })) return 1;
    const link = encodeSeedLink({ options: { ...options, recipe }, hash });
    return await runPlayground({ link, port: 0, open: true, folder: pathToFileURL(outdir).href });
  } finally {
    rmSync(outdir, { recursive: true, force: true });
  }
}

/**
 * Prints the output of the simulator. Returns the hash in it, and the recipe, which the seed or the
 * fault may have chosen.
 * @param {string[]} args
 */
async function simulate(args) {
  const main = join(root, 'packages', 'simulator', 'src', 'simulate.ts');
  const child = spawn(process.execPath, [main, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
  /** @type {{ hash?: string | undefined, recipe?: string | undefined }} */
  const found = {};
  for await (const line of createInterface(child.stdout)) {
    console.log(line);
    found.recipe ??= /^recipe (\S+)$/.exec(line)?.[1];
    found.hash = /\bhash (\S+)$/.exec(line)?.[1];
  }
  return found;
}

/** @param {Record<string, string | undefined>} options */
function buildPlayground(options) {
  const args = Object.entries(options).flatMap(([key, value]) =>
    value ? `--${key}=${value}` : [],
  );
  const script = join(root, 'tools/build/build-playground.mjs');
  return spawnSync(process.execPath, [script, ...args], { stdio: 'inherit' }).status === 0;
}
