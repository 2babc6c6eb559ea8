/** The cases that need the allowances of `--recipes`. */
import assert from 'node:assert/strict';
import { Mutex } from '@meerkat/client/recipes';
import { CloseXid, formatRules, rulesPath, rulesRoot } from '@meerkat/engine';
import { SeededRandom, textOf } from '@meerkat/world';
import type { AllowanceId } from '../allowances/allowance-table.ts';
import { superCredentials } from '../model/model-reconfig.ts';
import { drawRecipeSettings } from '../recipes/recipe-simulation.ts';
import { drawConditions } from '../recipes/world/conditions.ts';
import { exclusive, LeaseLedger } from '../recipes/world/lease-ledger.ts';
import type { RecipeProcess } from '../recipes/world/recipe-process.ts';
import { RecipeScenario, type ScenarioHost } from '../recipes/world/recipe-scenario.ts';
import { RecipeWorld } from '../recipes/world/recipe-world.ts';
import { pin } from '../testing/pin.ts';

/** Takes a lock, and asks all the time whether it is held. */
class Holding extends RecipeScenario {
  isHeld = false;

  async live(process: RecipeProcess): Promise<void> {
    const ledger = new LeaseLedger(this, exclusive, true);
    const lease = await new Mutex(process.zk, '/lock', { lostWhen: 'expired' }).acquire();
    const granted = ledger.acquired(process, lease);
    for (this.isHeld = true; lease.isHeld; await process.sleep(1))
      ledger.checkClaim(process, granted, 'expired');
  }

  checkEnd(): void {
    assert.ok(this.isHeld);
  }
}

/** One holder, and no faults but those of a script. */
class HolderWorld extends RecipeWorld implements ScenarioHost {
  readonly random = new SeededRandom(1);
  readonly counts = new Map<string, number>();
  readonly conditions = { ...drawConditions(this.random), distanceMs: 0 };
  readonly holding: Holding = new Holding(this);
  readonly holder: RecipeProcess = this.addProcess((process) => this.holding.live(process));
  impairedMs = Number.NEGATIVE_INFINITY;

  constructor(withheld: readonly AllowanceId[]) {
    const random = new SeededRandom(1);
    super({ ...drawRecipeSettings(random), voters: 3, clients: 0 }, random, async () => {});
    this.allowances.withheld = withheld;
  }

  async takeLock(): Promise<void> {
    for (const member of this.members) member.start();
    await this.runFor(1000);
    this.holder.start();
    await this.runUntil(
      () => this.holding.isHeld,
      10_000,
      'a free lock is taken',
      () => '',
    );
  }
}

pin(
  'claim-after-fault',
  'a holder that hears nothing of the end of its session',
  async (withheld) => {
    const world = new HolderWorld(withheld);
    await world.takeLock();
    for (const { host } of world.members) world.fabric.setBlocked(host, world.holder.host, true);
    world.impairedMs = Number.POSITIVE_INFINITY;
    const replica = world.members.find(({ role }) => role === 'leading')?.replica ?? assert.fail();
    for (const session of replica.state.sessions.all())
      replica.intake.closeSession(session, CloseXid.operator);
    replica.onTurnEnd();
    await world.runFor(world.holder.zk.sessionTimeoutMs);
  },
);

pin('claim-after-block', 'a holder that a rule blocks', async (withheld) => {
  const world = new HolderWorld(withheld);
  await world.takeLock();
  const rules = textOf(formatRules([{ kind: 'block', client: `ip:${world.holder.host}` }]));
  const operator = world.addProcess(async (process) => {
    await process.zk.addAuth('digest', superCredentials);
    await process.ensure(rulesRoot);
    await process.ensure(rulesPath, rules);
  });
  operator.start();
  await world.runFor(world.holder.zk.sessionTimeoutMs);
});
