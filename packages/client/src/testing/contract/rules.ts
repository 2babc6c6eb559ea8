import assert from 'node:assert/strict';
import { callRules } from './call-rules.ts';
import { claimRules } from './claim-rules.ts';
import { costRules } from './cost-rules.ts';
import { entries } from './entries.ts';
import { followRules } from './follow-rules.ts';
import { optionRules } from './option-rules.ts';
import { refusalRules } from './refusal-rules.ts';
import { createFollowed, type Rule, type Rules } from './steps.ts';
import { type ContractServer, Trial } from './trial.ts';

/** The promises of every recipe: see `docs/reference/recipes.md`. */
export const rules: Rules = {
  ...claimRules,
  ...refusalRules,
  ...followRules,
  ...optionRules,
  ...callRules,
  ...costRules,
};

/** Runs a rule over all recipes, and reports every one that breaks it. */
export async function assertRule(rule: Rule, server: ContractServer): Promise<void> {
  const failures: string[] = [];
  for (const [name, entry] of Object.entries(entries)) {
    const trial = new Trial(server);
    try {
      await trial.start();
      await trial.run(entry.supply?.(trial.other, trial.path));
      await createFollowed(trial, entry, '');
      await rule(trial, entry, name);
    } catch (error) {
      failures.push(`${name}: ${(error as Error).message}`);
    } finally {
      await trial.close();
    }
  }
  assert.ok(failures.length === 0, failures.join('\n'));
}
