import { isIP } from 'node:net';
import type { RuleBody } from '@meerkat/api';
import { parseDuration } from '@meerkat/api/time';
import { Argument, Command, InvalidArgumentError } from 'commander';
import type { AdminOptions, RuleChange } from '../../admin/options.ts';
import { wholeNumber, znodePath } from '../../base/argument-parsers.ts';
import { withChangeOptions } from '../../base/change.ts';
import { printReport, withAdminOptions } from '../../lookup/admin-options.ts';

const help = `
A client is an address, a network, or a user as meerkat top shows it. A new rule replaces the one of
its kind and client, but a limit keeps the rate that you do not name.
Changes need a superuser, and no rule applies to one. See docs/reference/limits.md.
Exit status: 0 all members enforce the rules, 1 some do not, 3 no answer or refused.

Examples:
  meerkat rules
  meerkat rules block 10.0.3.7 --for 10m
  meerkat rules limit x509:CN=orders --requests 500 --bytes 1000000
  meerkat rules confine x509:CN=kafka /kafka --read /shared --dry-run
  meerkat rules remove 10.0.3.7 block         the kind for a confinement, or one of several rules
`;

interface RulesOptions extends AdminOptions {
  readonly for?: number;
  readonly requests?: number;
  readonly bytes?: number;
  readonly read?: string[];
}

/** `meerkat rules`. */
export function rulesCommand(): Command {
  const positive = wholeNumber(1, Number.MAX_SAFE_INTEGER);
  return withChangeOptions(withAdminOptions(new Command('rules'), 'change'))
    .description('Block, limit or confine a user or an address; show these rules')
    .addArgument(new Argument('[action]', 'default: list the rules').choices([...kinds, 'remove']))
    .argument('[client]', 'as in 10.0.3.7, 10.0.3.0/24 or x509:CN=orders', client)
    .argument('[values...]', 'for confine, the subtrees that it may write; for remove, a kind')
    .option('--for <duration>', 'block: for this time, as in 10m; default: for good', duration)
    .option('--requests <count>', 'limit: requests per second on each member', positive)
    .option('--bytes <count>', 'limit: bytes per second on each member', positive)
    .option(
      '--read <path>',
      'confine: a subtree that it may only read; may be repeated',
      appendPath,
    )
    .addHelpText('after', help)
    .action(async (_action, _client, _values, options: RulesOptions, command: Command) => {
      const change = changeOf(command, options);
      if (change !== null && options.dryRun) change.body.dryRun = true;
      const use = change === null ? 'read' : 'change';
      await printReport(options, (admin, { rulesReport }) => rulesReport(admin, change), use);
    });
}

/** Returns null for the list. An argument that has no effect is an error. */
function changeOf(command: Command, options: RulesOptions): RuleChange | null {
  const [action, client, values] = command.processedArgs as [Action?, string?, string[]?];
  const fail = (message: string): never => command.error(`error: ${message}`);
  for (const [name, kind] of Object.entries(kindsOfOptions)) {
    if (name in options && action !== kind) fail(`--${name} is only for meerkat rules ${kind}`);
  }
  if (action === undefined) return options.dryRun ? fail('--dry-run needs a change') : null;
  if (client === undefined) return fail(`${action} needs an address or a user`);
  const rest = values ?? [];
  if (action === 'confine') {
    const { read = [] } = options;
    if (rest.length + read.length === 0) fail('confine needs a subtree, as in /kafka');
    if (!rest.every((path) => path.startsWith('/'))) fail('a subtree has to start with /');
    return { path: '/rules', body: { kind: action, client, write: rest.map(znodePath), read } };
  }
  const kind = kinds.find((each) => action === 'remove' && each === rest[0]);
  if (rest.length > (kind ? 1 : 0)) fail(`unexpected argument "${rest.at(-1)}"`);
  if (action === 'remove')
    return { path: '/rules/remove', body: { client, ...(kind && { kind }) } };
  const { for: durationMs, requests: requestsPerSecond, bytes: bytesPerSecond } = options;
  if (action === 'limit' && !requestsPerSecond && !bytesPerSecond) {
    fail('limit needs --requests or --bytes');
  }
  const fields = { durationMs, requestsPerSecond, bytesPerSecond };
  return { path: '/rules', body: { kind: action, client, ...fields } as RuleBody };
}

const kinds = ['block', 'limit', 'confine'] as const;
type Action = (typeof kinds)[number] | 'remove';
const kindsOfOptions = { for: 'block', requests: 'limit', bytes: 'limit', read: 'confine' };

function client(text: string): string {
  return isIP(text.replace(/\/\d+$/, '')) === 0 ? text : `ip:${text}`;
}

function duration(text: string): number {
  const ms = parseDuration(text) ?? 0;
  if (ms > 0) return ms;
  throw new InvalidArgumentError('Expected a duration, as in 30s, 10m or 1h30m.');
}

function appendPath(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, znodePath(text)];
}
