import type { RestorePlan } from '@meerkat/archive';
import type { Rule } from '@meerkat/engine';
import { listed } from '../subtree/plan-output.ts';

/** Says what a restore does with rules and users, and what it cannot know. */
export function accessNotes({ access }: RestorePlan, isClone: boolean): string[] {
  if (access === null) return [];
  if (isClone)
    return ['a clone has the rules of that time, so users that were removed since get in'];
  const { keptRules, returnedRules, hasLaterRecord, isComplete } = access;
  const update = 'after the start, run meerkat folder update with the latest ensemble folder';
  return [
    keptRules.length > 0 && `later rules stay: ${rulesText(keptRules)}`,
    returnedRules.length > 0 && `removed rules hold again: ${rulesText(returnedRules)}`,
    hasLaterRecord && `users that were added later lack their ACL entries: ${update}`,
    !isComplete &&
      `rules that no file has are lost, so a user that was just removed or confined may be free: ${update}, and check meerkat rules`,
  ].filter((note) => note !== false);
}

function rulesText(rules: readonly Rule[]): string {
  return listed(rules.map(({ kind, client }) => `${kind} ${JSON.stringify(client)}`)).join(', ');
}
