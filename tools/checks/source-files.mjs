import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/set-up.mjs';

/**
 * Lists the programs in TypeScript and JavaScript that are written by hand.
 * @param {readonly string[]} paths files or folders, from the top of the repository
 * @returns {string[] | undefined} from the top of the repository; undefined outside of a git clone
 */
export function sourceFiles(paths) {
  const files = repositoryFiles(paths);
  return files?.filter(
    (name) =>
      /\.(tsx?|js|mjs|cjs)$/.test(name) && !/(^|\/)(generated|testdata|golden)[./]/.test(name),
  );
}

/**
 * Lists the Markdown documents.
 * @param {readonly string[]} paths files or folders, from the top of the repository
 * @returns {string[] | undefined} from the top of the repository; undefined outside of a git clone
 */
export function documentFiles(paths) {
  return repositoryFiles(paths)?.filter((name) => name.endsWith('.md'));
}

/**
 * Lists the files that are or could be committed.
 * @param {readonly string[]} paths files or folders, from the top of the repository
 * @returns {string[] | undefined} from the top of the repository; undefined outside of a git clone
 */
export function repositoryFiles(paths) {
  const flags = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--'];
  const listed = spawnSync('git', [...flags, ...paths], {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  });
  if (listed.status !== 0) return undefined;
  return listed.stdout.split('\0').filter((name) => name !== '' && existsSync(join(root, name)));
}
