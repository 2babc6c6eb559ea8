/** The settings that decide who can use a member. */
import type { ServiceOptions } from '../machine/unit-properties.ts';

export interface AccessSettings {
  readonly skipsAcls: boolean;
  readonly allowsReconfig: boolean;
  /** Whether every client can change the members. Only an ACL protects `reconfig`. */
  readonly isReconfigOpen: boolean;
  readonly hasAdminServer: boolean;
}

/** Reads them as the server does: the values of zoo.cfg override the options. */
export function accessOf(
  values: Iterable<readonly [string, string]>,
  options: ServiceOptions = new Map(),
): AccessSettings {
  const all = new Map([...options, ...values].map(([key, value]) => [plainKey(key), value]));
  const skipsAcls = all.get('skipACL') === 'yes';
  const allowsReconfig = all.get('reconfigEnabled')?.toLowerCase() === 'true';
  const hasAdminServer = (all.get('admin.enableServer') ?? 'true').toLowerCase() === 'true';
  return { skipsAcls, allowsReconfig, isReconfigOpen: skipsAcls && allowsReconfig, hasAdminServer };
}

/** Each key may have the prefix of Java's system properties. */
export function plainKey(key: string): string {
  return key.replace(/^zookeeper\./, '');
}

export const openReconfigText =
  'with skipACL=yes and reconfigEnabled=true, every client can add and remove members';
