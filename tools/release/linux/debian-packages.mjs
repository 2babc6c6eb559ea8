// Builds the Debian packages from the single executables and the files in deploy/.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { root } from '../../shared/set-up.mjs';
import { manifestOf, run, stagingFolder } from '../staging.mjs';
import { architectures, archiveName } from './targets.mjs';

const documents = 'usr/share/doc/meerkat';
const manualFolders = [
  'docs',
  'docs/guides',
  'docs/reference',
  'docs/internals',
  'deploy/monitoring',
];
const programs = ['usr/bin/meerkat', 'DEBIAN/postinst', 'DEBIAN/prerm', 'DEBIAN/postrm'];

/**
 * Writes a .deb for each processor.
 * @param {string} output
 * @param {string} executables the folder with the archives of the executables
 */
export async function buildDebianPackages(output, executables) {
  const common = await commonFiles();
  const builds = Object.entries(architectures).map(async ([arch, debianArch]) => {
    const staging = stagingFolder(`deb/${arch}`);
    const archive = join(executables, `${archiveName(arch)}.tar.gz`);
    await run('tar', ['-xzf', archive, '--strip-components=1'], staging);
    const tree = join(staging, 'tree');
    writeFiles(tree, {
      ...common,
      'usr/bin/meerkat': readFileSync(join(staging, 'meerkat')),
      [`${documents}/copyright`]: ['LICENSE', 'THIRD-PARTY-LICENSES']
        .map((name) => readFileSync(join(staging, name), 'utf8'))
        .join('\n'),
    });
    writeFiles(tree, await controlFiles(tree, debianArch));
    await run('chmod', ['-R', 'u=rwX,go=rX', '.'], tree);
    await run('chmod', ['755', ...programs], tree);
    await run('dpkg-deb', ['--root-owner-group', '-Zzstd', '-z6', '--build', tree, output]);
  });
  await Promise.all(builds);
}

/** The installed files that are the same for all processors. */
async function commonFiles() {
  /** @param {string} shell */
  const completion = (shell) =>
    run(process.execPath, ['packages/cli/bin/meerkat.js', 'completion', shell]);
  /** @type {[string, string][]} */
  const units = readdirSync(join(root, 'deploy/systemd')).map((name) => [
    `usr/lib/systemd/system/${name}`,
    source(`deploy/systemd/${name}`),
  ]);
  const manual = manualFolders.flatMap((folder) =>
    readdirSync(join(root, folder))
      .filter((name) => name.includes('.'))
      .map(
        (name) =>
          /** @type {[string, string]} */ ([
            `${documents}/${folder}/${name}`,
            source(`${folder}/${name}`),
          ]),
      ),
  );
  return {
    ...Object.fromEntries(manual),
    'etc/default/meerkat': source('deploy/debian/default'),
    'etc/meerkat/zoo.cfg': source('deploy/debian/zoo.cfg'),
    ...Object.fromEntries(units),
    'usr/share/bash-completion/completions/meerkat': await completion('bash'),
    [`${documents}/changelog.gz`]: gzipSync(source('CHANGELOG.md'), { level: 9 }),
  };
}

/**
 * The files for dpkg.
 * @param {string} tree has the installed files
 * @param {string} debianArch
 */
async function controlFiles(tree, debianArch) {
  const copied = readdirSync(join(root, 'deploy/debian/control-files')).map((name) => [
    `DEBIAN/${name}`,
    source(`deploy/debian/control-files/${name}`),
  ]);
  const size = await run('du', ['-sk', '--apparent-size', '.'], tree);
  const control = source('deploy/debian/control-files/control')
    // For dpkg, 1.0.0~rc.1 is before 1.0.0, but 1.0.0-rc.1 is after it.
    .replace('@VERSION@', manifestOf(root).version.replaceAll('-', '~'))
    .replace('@ARCHITECTURE@', debianArch)
    .replace('@SIZE@', String(Number.parseInt(size, 10)));
  return {
    .../** @type {Record<string, string>} */ (Object.fromEntries(copied)),
    'DEBIAN/control': control,
    'DEBIAN/md5sums': await run('find', ['usr', '-type', 'f', '-exec', 'md5sum', '{}', '+'], tree),
  };
}

/**
 * @param {string} folder
 * @param {Readonly<Record<string, string | Uint8Array>>} files
 */
function writeFiles(folder, files) {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

/** @param {string} path in the repository */
function source(path) {
  return readFileSync(join(root, path), 'utf8');
}
