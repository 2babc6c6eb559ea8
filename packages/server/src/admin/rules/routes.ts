import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type LaxMember, noOtherFields, RuleBody, RuleList, RuleRemoval } from '@meerkat/api';
import type { Rule } from '@meerkat/engine';
import type { FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { rulesQuestion } from '../../members/inquiry.ts';
import type { MemberPlace } from '../../members/member-places.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { requireWriter } from '../identity/require-writer.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import type { OpenSessions } from '../sessions/open-sessions.ts';
import type { WriteSessions } from '../writes/write-sessions.ts';
import { editRules, withRule } from './change-rules.ts';
import { checkSpelling, countConnections } from './rule-clients.ts';

/** Registers `/rules`. */
export function ruleRoutes(
  api: Api,
  admin: Admin,
  sessions: WriteSessions,
  others: OtherMembers,
  open: OpenSessions,
): void {
  const list = async (visitor: Visitor, waitMs = 0): Promise<RuleList> => {
    const { zxid, rules, problem } = await admin.main.ask('storedRules', visitor);
    const lax = others.places.map((place) => awaitRules(others, place, zxid, waitMs));
    const notEnforcedBy = (await Promise.all(lax)).flat();
    const nowMs = Date.now();
    const current = (rules as RuleList['rules']).filter(
      ({ untilMs = Infinity }) => untilMs > nowMs,
    );
    return { nowMs, rules: current, problem, notEnforcedBy };
  };
  const meet = async ({ kind, client }: RuleRemoval): Promise<Pick<RuleList, 'connections'>> => {
    // The block of a removed member names no client. It has the leader draw a new session secret.
    if (kind === 'block' && /^member:\d+$/.test(client)) return {};
    await admin.main.ask('checkRuleClient', client);
    checkSpelling(client);
    // A list that hangs or fails must not keep an operator from stopping a client.
    const late = delay(adminLimits.rulesWaitMs, null, { ref: false });
    const all = await Promise.race([open.listIfFew().catch(() => null), late]);
    return all === null ? {} : { connections: countConnections(client, all) };
  };
  const change = async (
    request: FastifyRequest & { body: RuleRemoval },
    operation: 'setRule' | 'removeRule',
    edit: (rules: readonly Rule[]) => readonly Rule[],
  ): Promise<RuleList> => {
    // The advice of `requireWriter` would be to sign in as any user.
    await admin.main.ask('admitToRules', request.visitor);
    await requireWriter(admin, request);
    const met = operation === 'setRule' && (await meet(request.body));
    const { dryRun = false } = request.body;
    const { rules, isChange } = await sessions.run(request, (zk) =>
      editRules(zk, (present) => edit(withExpected(present, request.body)), dryRun),
    );
    if (dryRun) {
      return {
        ...(await list(request.visitor)),
        rules: rules as RuleList['rules'],
        ...met,
        isChange,
      };
    }
    await admin.main.ask(
      'onRulesChanged',
      request.visitor,
      operation,
      JSON.stringify(request.body),
    );
    return { ...(await list(request.visitor, adminLimits.rulesWaitMs)), ...met, isChange };
  };
  api.get('/rules', { schema: schemas.list }, ({ visitor }) => list(visitor));
  api.post('/rules', { schema: schemas.set }, (request) =>
    change(request, 'setRule', (rules) => withRule(rules, ruleOf(request.body, rules))),
  );
  api.post('/rules/remove', { schema: schemas.remove }, (request) =>
    change(request, 'removeRule', (rules) => without(rules, request.body)),
  );
}

/** Returns `rules`. @throws ApiError BADVERSION unless they have the expected rule of the client */
function withExpected(rules: readonly Rule[], body: RuleRemoval): readonly Rule[] {
  const { client, kind, expected } = body;
  const present = rules.find((rule) => rule.client === client && rule.kind === (kind ?? rule.kind));
  if (expected === undefined || isDeepStrictEqual(present ?? null, expected)) return rules;
  const hint = 'Nothing is written. Look at the rules again.';
  throw new ApiError('BADVERSION', `The rule of ${client} has changed.`, hint);
}

/**
 * The result is validated with the table. A limit keeps the rate that it does not name.
 *
 * @throws ApiError for a confinement to nothing, which a stored table may have
 */
function ruleOf(body: RuleBody, rules: readonly Rule[]): Rule {
  const { durationMs, dryRun: _, expected: _expected, ...rule } = body;
  if (rule.kind === 'confine' && !rule.write?.length && !rule.read?.length) {
    const message = `Cannot confine ${rule.client}: the rule has no subtree, so it would lose all access.`;
    throw new ApiError('BADARGUMENTS', message, 'Name a subtree. To stop the client, block it.');
  }
  const lists = rule.kind === 'confine' && { write: [], read: [] };
  const end = durationMs !== undefined && { untilMs: Date.now() + durationMs };
  const { kind, client } = rule;
  const hasRate = (rule.requestsPerSecond ?? rule.bytesPerSecond) !== undefined;
  const kept = hasRate && rules.find((old) => old.kind === kind && old.client === client);
  return Object.assign({ kind, client }, lists, kept, rule, end) as Rule;
}

/** A removal that was meant for an expired block must not end the client's confinement. */
function without(rules: readonly Rule[], { client, kind }: RuleRemoval): Rule[] {
  const found = rules.filter((rule) => rule.client === client && rule.kind === (kind ?? rule.kind));
  const kinds = new Set(found.map((rule) => rule.kind));
  if (kind === undefined && kinds.size === 1 && kinds.has('confine')) {
    const hint = 'To end its confinement, and open its subtrees to others, add the kind: confine.';
    throw new ApiError('NOTFOUND', `Cannot remove a rule: ${client} has no block or limit.`, hint);
  }
  if (kinds.size === 1) return rules.filter((rule) => !found.includes(rule));
  if (kinds.size > 1) {
    const hint = `Add the kind: ${[...kinds].join(' or ')}.`;
    throw new ApiError('BADARGUMENTS', `Cannot remove a rule: ${client} has several.`, hint);
  }
  const message = `Cannot remove a rule: ${client} has none${kind ? ` to ${kind}` : ''}.`;
  throw new ApiError('NOTFOUND', message, 'Name the client as the list of the rules does.');
}

/** Waits until a member has the table of `zxid`. Returns the member if it does not. */
async function awaitRules(
  others: OtherMembers,
  { id, name }: MemberPlace,
  zxid: number,
  waitMs: number,
): Promise<LaxMember[]> {
  for (const endMs = performance.now() + waitMs; ; await delay(adminLimits.surveyPauseMs)) {
    const result = await others.askText(id, rulesQuestion);
    const lax = (reason: LaxMember['reason']): LaxMember[] => [{ id: String(id), name, reason }];
    if (typeof result === 'string') return lax(result === 'unsupported' ? result : 'no-answer');
    if (Number(result.answer) >= zxid) return [];
    if (performance.now() >= endMs) return lax('behind');
  }
}

const ofChange = {
  description: 'Needs a superuser. Waits up to two seconds for the other members.',
  querystring: Type.Object({}, noOtherFields),
  response: { 200: RuleList },
};

const schemas = {
  list: {
    summary: 'The rules for users and addresses, and the members that do not enforce them',
    response: { 200: RuleList },
  },
  set: {
    summary: 'Adds a rule, or replaces that of its kind and client. A limit keeps its other rate',
    body: RuleBody,
    ...ofChange,
  },
  remove: {
    summary: 'Removes a rule. A confinement, and one of several rules, needs its kind',
    body: RuleRemoval,
    ...ofChange,
  },
};
