/**
 * Writes images as archives for `docker load` and `ctr images import`. The pods get theirs in this
 * way, because a build on the emulated machine takes minutes.
 */
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runProgramOk } from '../child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../paths.ts';
import { zooKeeperClassPath } from '../peers.ts';
import { assembleImage, imageOf, imageRoot } from '../release/image/image.ts';
import { buildRelease, newestRelease, releaseFolder } from '../releases.ts';

/** Writes an archive with one layer, and the settings of each of its names. */
export async function writeArchive(
  file: string,
  layer: string,
  images: Readonly<Record<string, object>>,
): Promise<void> {
  const cwd = temporaryDirectory('archive');
  cpSync(layer, join(cwd, 'layer.tar'));
  const digest = createHash('sha256').update(readFileSync(layer)).digest('hex');
  const rootfs = { type: 'layers', diff_ids: [`sha256:${digest}`] };
  const manifest = Object.entries(images).map(([name, config], at) => {
    const text = JSON.stringify({ architecture: 'amd64', os: 'linux', config, rootfs });
    writeFileSync(join(cwd, `${at}.json`), text);
    return { Config: `${at}.json`, RepoTags: [name], Layers: ['layer.tar'] };
  });
  writeFileSync(join(cwd, 'manifest.json'), JSON.stringify(manifest));
  mkdirSync(dirname(file), { recursive: true });
  await runProgramOk('sh', ['-c', 'tar -cf "$0" *', file], { cwd });
  rmSync(cwd, { recursive: true });
}

/** The image of this clone, which also holds the namespaces of each pod. */
export async function writeOwnImage(file: string): Promise<void> {
  await writeArchive(file, await layerOf(await imageRoot()), {
    'registry.example/meerkat:v1': configOf(repositoryRoot),
    'registry.example/pause:v1': { User: '65535', Entrypoint: ['/bin/sleep', 'infinity'] },
  });
}

/** The image of the newest release. Returns the folder with its sources. */
export async function writeReleaseImage(file: string): Promise<string> {
  await buildRelease();
  const tree = releaseFolder;
  const program = join(tree, 'tools/release/artifacts.mjs');
  await runProgramOk(process.execPath, [program, 'executable'], { cwd: tree, timeoutMs: 600_000 });
  const root = await assembleImage(tree, join(tree, '.build/release/executable'));
  await writeArchive(file, await layerOf(root), {
    [`registry.example/meerkat:${newestRelease}`]: configOf(tree),
  });
  return tree;
}

/** Stands in for the official image: ZooKeeper behind the same variables and scripts. */
export async function writeZooKeeperImage(file: string): Promise<void> {
  const root = join(temporaryDirectory('zookeeper'), 'root');
  await runProgramOk('cp', ['--archive', await imageRoot(), root]);
  const modules = 'java.logging,java.management,java.naming,java.security.jgss,jdk.unsupported';
  await runProgramOk('jlink', ['--add-modules', modules, '--output', `${root}/java`]);
  cpSync(dirname(zooKeeperClassPath), `${root}/jars`, { recursive: true, dereference: true });
  const java = '/java/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "/jars/*"';
  const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
  writeFileSync(`${root}/meerkat/meerkat`, `#!/bin/bash\nexec ${java} ${main} "\${@: -1}"\n`);
  await writeArchive(file, await layerOf(root), {
    'registry.example/zookeeper:v1': configOf(repositoryRoot),
  });
}

async function layerOf(root: string): Promise<string> {
  const file = join(temporaryDirectory('layer'), 'layer.tar');
  await runProgramOk('tar', ['--numeric-owner', '-C', root, '-cf', file, '.']);
  return file;
}

function configOf(tree: string): object {
  const { variables, user, directory, entrypoint, command } = imageOf(tree);
  return {
    Env: variables,
    User: user,
    WorkingDir: directory,
    Entrypoint: entrypoint,
    Cmd: command,
  };
}
