import type { ClusterSettings } from '@meerkat/api';
import { isRefusal } from './ask-member.ts';

/** A member with its answer to `conf`, which is empty if there was none. */
export interface ConfiguredMember {
  readonly id: number;
  readonly name: string;
  readonly conf: string;
}

/** Puts the settings of all members side by side. */
export function compareSettings(members: readonly ConfiguredMember[]): ClusterSettings {
  const tables = members.map(({ conf }) => {
    return new Map(
      [...conf.matchAll(/^([\w.]+)=(.*)$/gm)].map(([, key = '', value = '']) => [key, value]),
    );
  });
  const answered = tables.filter(({ size }) => size > 0);
  const keys = new Set(tables.flatMap((table) => [...table.keys()]));
  return {
    members: members.map(({ id, name, conf }, index) => {
      const failure = isRefusal(conf) ? 'refused' : 'none';
      return { id: String(id), name, answer: tables[index]?.size === 0 ? failure : 'settings' };
    }),
    settings: [...keys].map((key) => ({
      key,
      values: tables.map((table) => table.get(key) ?? null),
      differs: commonKeys.test(key) && new Set(answered.map((table) => table.get(key))).size > 1,
    })),
  };
}

/** The settings that should be equal on all members, unlike ids, ports and directories. */
const commonKeys =
  /^(tickTime|initLimit|syncLimit|maxClientCnxns|(min|max)SessionTimeout|(server|group|weight)\.\d+)$/;
