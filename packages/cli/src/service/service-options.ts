import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { configuredFile, environmentText } from './service.ts';

/** Keys of the server, with their values. */
export type ServiceOptions = ReadonlyMap<string, string>;

/**
 * Returns the options `-Dkey=value` with which the service starts, from its unit and
 * `MEERKAT_OPTS`.
 *
 * @param file there are none unless this is the zoo.cfg of the service
 */
export function serviceOptions(file: string = configuredFile()): ServiceOptions {
  if (resolve(file) !== configuredFile()) return new Map();
  const args = ['show', '--property=Environment,ExecStart', '--value', 'meerkat'];
  const unit = spawnSync('systemctl', args, { encoding: 'utf8' }).stdout ?? '';
  return optionsIn(unit, environmentText());
}

/** @param environment the text of an `EnvironmentFile`, whose last assignment counts */
export function optionsIn(unit: string, environment: string): ServiceOptions {
  const assignments = environment.matchAll(
    /^\s*MEERKAT_OPTS[ \t]*=[ \t]*("[^"]*"|'[^']*'|(?:\\\n|.)*)/gm,
  );
  const text = `${unit} ${[...assignments].at(-1)?.[1] ?? ''}`.replace(/["']|\\\n/g, '');
  const options = text.matchAll(/[\s=](?:-D\s*|--define[\s=]+)([^\s=]+)=(\S*)/g);
  return new Map(Array.from(options, ([, key = '', value = '']) => [key, value]));
}
