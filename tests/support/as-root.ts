import { spawnSync } from 'node:child_process';
import { meerkatPath } from './shipped-command.ts';

/** The user and group `nobody`. */
export const nobody = 65534;

const user = [`--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups'];
const { status } = spawnSync('setpriv', [...user, process.execPath, meerkatPath, '--version']);

/** The options of a test in which root runs Meerkat as another user. */
export const asRoot: { readonly skip: string | false; readonly timeout: number } = {
  skip: status !== 0 && 'it needs root on Linux, and a clone that other users can read',
  timeout: 120_000,
};
