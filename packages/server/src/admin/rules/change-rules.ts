import { isDeepStrictEqual } from 'node:util';
import {
  BadVersionError,
  NodeExistsError,
  NoNodeError,
  Perms,
  readAcl,
  type ZooKeeper,
} from '@meerkat/client';
import { formatRules, parseRules, type Rule, rulesPath, rulesRoot } from '@meerkat/engine';
import { ApiError } from '../base/api-error.ts';

/**
 * Changes the table of rules, and removes the blocks that have ended. Repeats the change if another
 * one comes in between.
 *
 * @param zk a session of a superuser
 * @throws ApiError if the table is invalid before or after the change; ZooKeeperError
 */
export async function changeRules(
  zk: ZooKeeper,
  change: (rules: readonly Rule[]) => readonly Rule[],
): Promise<void> {
  await editRules(zk, change, false);
}

/** Like `changeRules`. Returns the new table, and whether it differs. */
export async function editRules(
  zk: ZooKeeper,
  change: (rules: readonly Rule[]) => readonly Rule[],
  isDryRun: boolean,
): Promise<{ rules: readonly Rule[]; isChange: boolean }> {
  for (;;) {
    const stored = await zk.getData(rulesPath).catch(ignoring(NoNodeError));
    const { rules, problem } = parseRules(stored ? (stored.data ?? noData) : formatRules([]));
    if (problem !== null) {
      const hint = `Correct or delete ${rulesPath} with \`meerkat shell\`, as a superuser.`;
      throw new ApiError('BADARGUMENTS', `Cannot change the stored rules: ${problem}.`, hint);
    }
    const current = rules.filter(
      (rule) => rule.kind !== 'block' || (rule.untilMs ?? Infinity) > Date.now(),
    );
    const wanted = change(current);
    const data = formatRules(wanted);
    const after = parseRules(data).problem;
    if (after !== null) {
      throw new ApiError(
        'BADARGUMENTS',
        `Cannot set the rule: ${after}.`,
        'See docs/reference/limits.md#rules.',
      );
    }
    const isKept = (rule: Rule): boolean => current.some((old) => isDeepStrictEqual(old, rule));
    const isChange = wanted.length !== current.length || !parseRules(data).rules.every(isKept);
    if (isDryRun) return { rules: wanted, isChange };
    const result = stored
      ? await zk
          .setData(rulesPath, data, { version: stored.stat.version })
          .catch(ignoring(BadVersionError))
      : await createTable(zk, data);
    if (result === undefined) continue;
    await protect(zk);
    return { rules: wanted, isChange };
  }
}

/** Returns the valid rules of the table, with blocks that may have ended. */
export async function readRules(zk: ZooKeeper): Promise<readonly Rule[]> {
  const stored = await zk.getData(rulesPath).catch(ignoring(NoNodeError));
  return parseRules(stored?.data ?? noData).rules;
}

/** Returns the rules with `rule` in place of the one of its kind and client. */
export function withRule(rules: readonly Rule[], rule: Rule): Rule[] {
  return [
    ...rules.filter(({ kind, client }) => kind !== rule.kind || client !== rule.client),
    rule,
  ];
}

async function createTable(zk: ZooKeeper, data: Uint8Array): Promise<string | undefined> {
  await zk.create(rulesRoot, null, { acl: readAcl }).catch(ignoring(NodeExistsError));
  return zk.create(rulesPath, data, { acl: readAcl }).catch(ignoring(NodeExistsError));
}

/** While ZooKeeper leads, only the ACLs keep others than superusers from changing the rules. */
async function protect(zk: ZooKeeper): Promise<void> {
  for (const path of [rulesRoot, rulesPath]) {
    const { acl } = await zk.getAcl(path);
    if (acl.some(({ perms }) => perms !== Perms.read)) await zk.setAcl(path, readAcl);
  }
}

function ignoring(
  expected: abstract new (...args: never[]) => Error,
): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof expected)) throw error;
    return undefined;
  };
}

const noData = new Uint8Array(0);
