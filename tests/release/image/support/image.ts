import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgramOk } from '../../../harness/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../../harness/paths.ts';
import { artifactsOf } from '../../support/artifacts.ts';

const lastStage =
  readDeployFile('Dockerfile')
    .replaceAll('\\\n', '')
    .split(/^FROM /m)
    .at(-1) ?? '';

/** The settings of the image, from its Dockerfile. */
export const image = {
  variables: instruction('ENV').split(/ +/),
  volumes: instruction('VOLUME').split(' '),
  user: instruction('USER'),
  directory: instruction('WORKDIR'),
  entrypoint: JSON.parse(instruction('ENTRYPOINT')) as string[],
  command: JSON.parse(instruction('CMD')) as string[],
  healthCheck: JSON.parse(instruction('HEALTHCHECK .* CMD')) as string[],
};

let root: Promise<string> | undefined;

/** Returns the file system of the image, made of this machine's packages and the executable. */
export function imageRoot(): Promise<string> {
  root ??= assemble();
  return root;
}

/** Reads a file below deploy/. */
export function readDeployFile(path: string): string {
  return readFileSync(join(repositoryRoot, 'deploy', path), 'utf8');
}

async function assemble(): Promise<string> {
  const folder = join(temporaryDirectory('image'), 'root');
  await runProgramOk(join(repositoryRoot, 'deploy/docker/assemble-root.sh'), [folder]);
  const cwd = await artifactsOf('executable');
  const archives = readdirSync(cwd).filter((name) => name.endsWith(`-${process.arch}.tar.gz`));
  const target = folder + instruction('COPY --from=executable /executable');
  mkdirSync(target, { recursive: true });
  await runProgramOk('tar', ['--strip-components=1', '-C', target, '-xf', ...archives], { cwd });
  return folder;
}

function instruction(name: string): string {
  const values = lastStage.match(new RegExp(`(?<=^${name} ).+`, 'gm'));
  assert.ok(values, `the Dockerfile has ${name}`);
  return values.join(' ');
}
