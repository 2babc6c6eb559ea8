/** Turns the settings of a running member into lines that work in a zoo.cfg anywhere. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { findKey } from '@meerkat/server/offline';
import type { Service, ServiceOptions } from '../machine/unit-properties.ts';
import { plainKey } from './access-settings.ts';
import { readSettings, type Setting, settingOf, valuesOf } from './settings-file.ts';

/** The way in which a server is started. */
export type ServerStart = Pick<Service, 'file' | 'options' | 'workingDirectory'>;

/** Returns the lines of the file, and one for each option. Their paths are absolute. */
export function readSettingsInForce({ file, options, workingDirectory }: ServerStart): Setting[] {
  const settings = readSettings(file);
  const isBeside = valuesOf(settings).get('pathsRelativeTo') === 'file';
  return [
    ...settings.map((each) => withAbsolutePath(each, isBeside ? dirname(file) : workingDirectory)),
    ...optionLines(options, settings).map((each) => withAbsolutePath(each, workingDirectory)),
  ];
}

/** Returns a line for each option that a zoo.cfg can have, unless the settings override it. */
export function optionLines(options: ServiceOptions, settings: readonly Setting[]): Setting[] {
  const present = new Set(settings.map(({ key }) => plainKey(key)));
  return [...options]
    .filter(([key]) => fitsFile(key) && !present.has(plainKey(key)))
    .map(([key, value]) => settingOf(plainKey(key), value));
}

/** A JAAS file or a plug-in can read any option, but sees a key of zoo.cfg only with the prefix. */
export function fitsFile(key: string): boolean {
  return key !== plainKey(key) || findKey(key) !== null;
}

function withAbsolutePath(setting: Setting, base: string): Setting {
  const { key, value } = setting;
  const isPath =
    findKey(key)?.type === 'path' || /(Dir|\.location|Path|[fF]ile|\.store)$/.test(key);
  const isRelative = isPath && value !== '' && !isAbsolute(value);
  return isRelative && existsSync(resolve(base, value))
    ? settingOf(key, resolve(base, value))
    : setting;
}
