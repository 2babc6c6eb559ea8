import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { repositoryRoot } from '../paths.ts';
import { artifactsOf } from './artifacts.ts';

/** A package with its package.json. */
interface Package {
  readonly manifest: { readonly name: string; readonly version: string };
  readonly readTarball: () => Buffer;
}

/**
 * Starts an npm registry on loopback, which runs until the process exits, and returns its URL. It
 * has the tarballs of the release and the libraries that are installed in the clone. It forwards no
 * request, so a test cannot get a foreign package that has one of our names.
 */
export async function startRegistry(): Promise<string> {
  const released = (await releasedTarballs()).map(packageOf);
  const server = createServer(({ url = '', headers }, response) => {
    const [name = '', file] = decodeURIComponent(url.slice(1)).split('/-/');
    const found = released.find(({ manifest }) => manifest.name === name) ?? libraryOf(name);
    if (found === undefined) response.writeHead(404).end('{}');
    else response.end(file === undefined ? describe(found, headers.host) : found.readTarball());
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

/** The paths of the npm packages of the release. */
export async function releasedTarballs(): Promise<string[]> {
  const folder = await artifactsOf('npm');
  return readdirSync(folder).map((file) => join(folder, file));
}

function packageOf(tarball: string): Package {
  const text = tar('-xzOf', tarball, 'package/package.json').toString();
  return {
    manifest: JSON.parse(text) as Package['manifest'],
    readTarball: () => readFileSync(tarball),
  };
}

function libraryOf(name: string): Package | undefined {
  const folder = join(repositoryRoot, 'node_modules', name);
  const manifest = join(folder, 'package.json');
  if (name.startsWith('@meerkat/') || !existsSync(manifest)) return undefined;
  return {
    manifest: JSON.parse(readFileSync(manifest, 'utf8')) as Package['manifest'],
    readTarball: () => tar('-czf', '-', '-C', dirname(folder), basename(folder)),
  };
}

function describe({ manifest }: Package, host: string | undefined): string {
  const { name, version } = manifest;
  const dist = { tarball: `http://${host}/${name}/-/${version}.tgz` };
  const versions = { [version]: { ...manifest, dist } };
  return JSON.stringify({ name, 'dist-tags': { latest: version }, versions });
}

function tar(...args: readonly string[]): Buffer {
  return execFileSync('tar', args, { maxBuffer: 64 * 1024 * 1024 });
}
