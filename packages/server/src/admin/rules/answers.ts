import { type Rule, userName } from '@meerkat/engine';
import type { AdminContext } from '../access/admin-context.ts';
import { requireSuperuser } from '../access/operator-actions.ts';
import { ApiError } from '../base/api-error.ts';
import type { Visitor } from '../base/visitor.ts';

/** Answers the queries about the rules for users and addresses. */
export class RuleAnswers {
  readonly #context: AdminContext;

  constructor(context: AdminContext) {
    this.#context = context;
  }

  /** The table as this member has it. A confined visitor would learn the paths of others. */
  storedRules(visitor: Visitor): { zxid: number; rules: readonly Rule[]; problem: string | null } {
    const { access, replica } = this.#context;
    access.requireUnconfined(visitor);
    const { zxid, stored } = replica.state.rules;
    return { zxid, ...stored };
  }

  /** @throws ApiError unless the visitor is a superuser */
  admitToRules(visitor: Visitor): void {
    requireSuperuser(this.#context, visitor, 'rules', 'change the rules');
  }

  /** @throws ApiError for a user to which no rule can apply, so that a mistake gets noticed */
  checkRuleClient(client: string): void {
    const { schemes } = this.#context.replica.state;
    const [, name = '', user = ''] = /^([^:]*):(.*)$/s.exec(client) ?? [];
    const scheme = schemes.get(name);
    if (scheme === undefined) {
      throw new ApiError(
        'BADARGUMENTS',
        `Cannot set the rule: the client is ${JSON.stringify(client)}, expected a scheme of this ensemble before a colon: ${[...schemes.keys()].join(', ')}.`,
        'Name the client as `meerkat top` does, as in ip:10.0.3.7 or x509:CN=orders.',
      );
    }
    if (scheme.superusers?.some((id) => userName({ scheme: name, id }) === user)) {
      const message = `Cannot set the rule: ${client} is a superuser, and no rule applies to one.`;
      throw new ApiError('BADARGUMENTS', message, 'Give the application a user of its own.');
    }
  }

  /** Logs a change. The audit log has the write too, but not what it means. */
  onRulesChanged(visitor: Visitor, operation: 'setRule' | 'removeRule', rule: string): void {
    const { log } = this.#context;
    const { address, port, secure, ids: authIds } = visitor;
    const operator = requireSuperuser(this.#context, visitor, 'rules', 'change the rules');
    log.info('an operator has changed the rules', { operation, rule, operator, address });
    const client = { address, port, secure, authIds, session: null };
    log.audit?.record('admin', { operation, result: 'success', client, details: { rule } });
  }
}
