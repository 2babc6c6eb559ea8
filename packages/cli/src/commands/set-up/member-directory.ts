import { existsSync, readdirSync, statSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { fileLimits, readBytesSync } from '@meerkat/protocol/node';
import { type LoadedConfiguration, readConfigurationFile } from '@meerkat/server/offline';
import { readNamedText } from '../../base/read-text.ts';
import { accountName, readAccount } from '../../folder/account-file.ts';
import { readSettings, type Setting, valuesOf } from '../../folder/settings-file.ts';
import { readRevision, type SettingsRecord } from '../../folder/settings-record.ts';
import type { Account, ServiceOptions } from '../../machine/unit-properties.ts';

/** The content of a member's directory from `meerkat init`. */
export interface MemberDirectory {
  readonly path: string;
  readonly id: number;
  /** The address on which it listens for members; null for all. */
  readonly host: string | null;
  readonly settings: readonly Setting[];
  /** The settings as a server in this directory would read them. */
  readonly config: LoadedConfiguration['config'];
  /** The user of an adopted ensemble; null for the usual one. */
  readonly account: Account | null;
  /** The revision that its settings are based on; null in a folder of an earlier release. */
  readonly base: SettingsRecord | null;
  /** The files beside zoo.cfg, by name. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The files in `data/version-2`, which only the founding voters have. */
  readonly firstData: ReadonlyMap<string, Uint8Array>;
  /** The server's warnings about its zoo.cfg. */
  readonly warnings: readonly string[];
}

const requiredFiles = ['zoo.cfg', 'data/myid', 'client.properties'];

/** @throws Error when it is none, when a server has run in it, or when none would start with it */
export function readMemberDirectory(
  path: string,
  options: ServiceOptions = new Map(),
): MemberDirectory {
  const refusal = (why: string): Error => new Error(`Cannot set up ${path}: ${why}`);
  const missing = requiredFiles.find((name) => !existsSync(join(path, name)));
  if (missing !== undefined) {
    throw refusal(
      `it has no ${missing}. Name the directory of one member in the ensemble folder, such as cluster/zk1`,
    );
  }
  const file = join(path, 'zoo.cfg');
  const settings = readSettings(file);
  const values = valuesOf(settings);
  const data = join(path, 'data/version-2');
  if (values.has('dynamicConfigFile') || existsSync(join(data, 'currentEpoch'))) {
    throw refusal(
      'a server has run in it, so it may have an outdated vote or list of members. Copy the directory from the ensemble folder',
    );
  }
  // An adopted member keeps its data where it is.
  const isAdopted =
    !existsSync(join(path, 'members-ca.pem')) && isAbsolute(values.get('dataDir') ?? '');
  for (const [key, expected] of Object.entries({ dataDir: 'data', pathsRelativeTo: 'file' })) {
    if (isAdopted || values.get(key) === expected) continue;
    throw refusal(
      `${key} in its zoo.cfg is ${JSON.stringify(values.get(key)) ?? 'missing'}, expected ${expected}. To use another disk, mount it at /var/lib/meerkat/data`,
    );
  }
  const id = readNamedText(join(path, 'data/myid'), fileLimits.valueBytesMax).trim();
  if (/^\d+$/.test(id) && !values.has(`server.${id}`)) {
    throw refusal(`its zoo.cfg lacks server.${id}, so the member was removed. Add a new one`);
  }
  // The machine may not have the `dataDir` yet, with its `myid`.
  const { config, notices } = readConfigurationFile(
    resolve(file),
    {},
    Object.fromEntries(options),
    resolve(path, 'data'),
  );
  const { serverId, ensemble } = config.replica;
  const own = ensemble?.members.members.get(serverId)?.addresses[0];
  return {
    path,
    id: serverId,
    host: ensemble?.listenOnAllIps ? null : (own?.host ?? null),
    settings,
    config,
    account: existsSync(join(path, accountName)) ? readAccount(join(path, accountName)) : null,
    base: readRevision(path),
    files: filesIn(path, (name) => !name.startsWith('zoo.cfg')),
    firstData: filesIn(data, () => true),
    warnings: notices.flatMap(({ level, message }) => (level === 'warn' ? message : [])),
  };
}

function filesIn(path: string, isWanted: (name: string) => boolean): Map<string, Uint8Array> {
  const names = (existsSync(path) ? readdirSync(path) : []).filter(
    (name) => isWanted(name) && statSync(join(path, name)).isFile(),
  );
  return new Map(
    names.map((name) => [name, readBytesSync(join(path, name), fileLimits.storeBytesMax)]),
  );
}
