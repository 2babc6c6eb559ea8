/**
 * The members of an ensemble in the simplest form: the value of `server.N=`, by id. Every line
 * names its role and the port for clients, as in `host4:2888:3888:participant;0.0.0.0:2181`.
 */
export interface ModelMembers {
  readonly version: number;
  readonly lines: ReadonlyMap<number, string>;
  /** The group and weight of each voter; null when a plain majority decides. */
  readonly groups: ReadonlyMap<number, { readonly group: number; readonly weight: number }> | null;
}

/** Reads the text of `/zookeeper/config`. */
export function readMembers(text: string): ModelMembers {
  const lines = new Map<number, string>();
  const groupOf = new Map<number, number>();
  const weightOf = new Map<number, number>();
  let version = 0;
  for (const line of text.split('\n')) {
    const [key = '', value = ''] = line.split(/=(.*)/s);
    const number = Number(key.slice(key.indexOf('.') + 1));
    if (key === 'version') version = Number.parseInt(value, 16);
    else if (key.startsWith('server.')) lines.set(number, value);
    else if (key.startsWith('weight.')) weightOf.set(number, Number(value));
    else if (key.startsWith('group.')) {
      for (const id of value.split(':')) groupOf.set(Number(id), number);
    }
  }
  const groups = [...groupOf].map(([id, group]) => {
    return [id, { group, weight: weightOf.get(id) ?? 1 }] as const;
  });
  return { version, lines, groups: groups.length === 0 ? null : new Map(groups) };
}

/** Formats the members in id order. Servers may use another order. */
export function formatMembers(members: ModelMembers): string {
  return [...linesOf(members), `version=${members.version.toString(16)}`].join('\n');
}

/** Returns the lines of a request that lists all of these members. */
export function linesOf({ lines, groups }: ModelMembers): readonly string[] {
  const sorted = [...lines].sort(([a], [b]) => a - b);
  const idsOf = new Map<number, number[]>();
  const byId = [...(groups ?? [])].sort(([a], [b]) => a - b);
  for (const [id, { group }] of byId) idsOf.set(group, [...(idsOf.get(group) ?? []), id]);
  const byGroup = [...idsOf].sort(([a], [b]) => a - b);
  return [
    ...sorted.map(([id, value]) => `server.${id}=${value}`),
    ...byGroup.map(([group, ids]) => `group.${group}=${ids.join(':')}`),
    ...byId.map(([id, { weight }]) => `weight.${id}=${weight}`),
  ];
}

/** Whether two texts name the same members and version, in any order. */
export function isSameMembersText(a: string, b: string): boolean {
  return a === b || formatMembers(readMembers(a)) === formatMembers(readMembers(b));
}
