import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgramOk } from '../../child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../paths.ts';
import { artifactsOf } from '../artifacts.ts';

/** Returns the settings of the image in a clone, from its Dockerfile. */
export function imageOf(tree: string) {
  const text = readFileSync(join(tree, 'deploy/Dockerfile'), 'utf8').replaceAll('\\\n', '');
  const lastStage = text.split(/^FROM /m).at(-1) ?? '';
  const instruction = (name: string): string =>
    lastStage.match(new RegExp(`(?<=^${name} ).+`, 'gm'))?.join(' ') ?? '';
  return {
    variables: instruction('ENV').split(/ +/),
    volumes: instruction('VOLUME').split(' '),
    user: instruction('USER') || '0:0',
    directory: instruction('WORKDIR'),
    entrypoint: JSON.parse(instruction('ENTRYPOINT')) as string[],
    command: JSON.parse(instruction('CMD')) as string[],
    healthCheck: JSON.parse(instruction('HEALTHCHECK .* CMD')) as string[],
  };
}

/** Those of this clone. */
export const image = imageOf(repositoryRoot);

let root: Promise<string> | undefined;

/** Returns the file system of the image, made of this machine's packages and the executable. */
export function imageRoot(): Promise<string> {
  root ??= artifactsOf('executable').then((folder) => assembleImage(repositoryRoot, folder));
  return root;
}

/** Reads a file below deploy/. */
export function readDeployFile(path: string): string {
  return readFileSync(join(repositoryRoot, 'deploy', path), 'utf8');
}

/** The same for any clone. @param cwd has the archives with its executables */
export async function assembleImage(tree: string, cwd: string): Promise<string> {
  const folder = join(temporaryDirectory('image'), 'root');
  await runProgramOk(join(tree, 'deploy/docker/assemble-root.sh'), [folder]);
  const archives = readdirSync(cwd).filter((name) => name.endsWith(`-${process.arch}.tar.gz`));
  const target = folder + imageOf(tree).directory;
  await runProgramOk('tar', ['--strip-components=1', '-C', target, '-xf', ...archives], { cwd });
  return folder;
}
