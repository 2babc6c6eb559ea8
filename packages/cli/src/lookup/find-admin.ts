/** Finds the admin servers of a target, and checks that they belong to its client addresses. */
import { Cluster } from '@meerkat/api';
import {
  AdminClient,
  AdminError,
  type AdminTarget,
  explained,
  unusableSettings,
} from '../admin/admin-client.ts';
import { Members } from '../admin/members.ts';
import { findTarget, type Use } from './find-target.ts';
import { adminOf, memberCheck, type Pairing } from './same-ensemble.ts';
import type { Target } from './target.ts';
import type { TargetOptions } from './target-options.ts';

/** The options of a command that asks admin servers. */
export interface AskingOptions extends TargetOptions {
  /** Seconds. */
  readonly timeout?: number;
  /** A failure is then JSON on standard error, so nothing else is printed there. */
  readonly json?: boolean;
}

/**
 * @param isForOneMember see `Target.adminUrls`
 * @throws AdminError
 */
export async function findAdmin(
  options: AskingOptions,
  use: Use = 'read',
  isForOneMember = false,
): Promise<AdminTarget> {
  try {
    const target = await findTarget(options, use, { isQuiet: options.json });
    const pairing = pairingOf(target, use);
    return {
      urls: target.adminUrls(isForOneMember),
      tls: target.tls,
      auth: target.auth,
      timeoutMs: (options.timeout ?? 10) * 1000,
      ...(pairing && { check: memberCheck(target, pairing, use === 'read') }),
    };
  } catch (error) {
    return unusableSettings(error);
  }
}

/** Returns a client that begins with a member that serves, if there is a choice. */
export async function servingClient(
  options: AskingOptions,
  use: Use = 'read',
  signal?: AbortSignal,
): Promise<AdminClient> {
  const target = { ...(await findAdmin(options, use)), ...(signal && { signal }) };
  try {
    if (target.urls.length > 1) return (await Members.ask(target)).client;
  } catch (error) {
    // A member that does not show its state may still answer the question itself.
    if (!(error instanceof AdminError) || error.code === 'CONNECTIONLOSS') throw error;
  }
  return new AdminClient(target);
}

/**
 * Checks the client addresses of a command that has named its admin servers. They may be the
 * default, or come from a later source, and then count only if the admin servers confirm them. So
 * does the default for a change.
 *
 * @param url the value of `--url`, for a command whose target does not depend on it
 * @throws Error
 */
export async function checkClientAddresses(target: Target, use: Use, url?: string): Promise<void> {
  const { source } = target;
  const isRead = use === 'read';
  const isMixed = target.hasAdminUrls && (!source?.server || (!isRead && isPair(target)));
  if (url === undefined && !isMixed) return;
  const urls = url === undefined ? target.adminUrls() : target.origins(url);
  const isUnnamed = !target.server || (source?.rank === 'found' && source.file === undefined);
  const isOfLaterSource = !isUnnamed && !source?.server;
  await adminOf(target, urls, memberCheck(target, 'typed', isRead))
    .get('/cluster', Cluster)
    .catch((error: unknown) => {
      const isOther = error instanceof AdminError && error.code === 'OTHERENSEMBLE';
      if (isOther || isOfLaterSource || (isUnnamed && !isRead)) throw explained(error);
    });
}

/** Returns undefined if there are no client addresses with which to compare the admin servers. */
function pairingOf(target: Target, use: Use): Pairing | undefined {
  const { source } = target;
  if (source === undefined) return undefined;
  if (!target.hasAdminUrls) return 'guessed';
  if (source.file !== undefined && source.server) return 'stated';
  return use === 'change' && isPair(target) ? 'typed' : undefined;
}

/** Whether two options, or two variables, name both kinds of addresses. */
function isPair({ source }: Target): boolean {
  return (
    source?.rank !== 'found' && source?.file === undefined && Boolean(source?.server && source.url)
  );
}
