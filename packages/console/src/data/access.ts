import type { ServerLabel, SignInState } from '@meerkat/api';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { useNow } from '../base/clock.ts';
import { Store, useStore } from '../base/store.ts';
import { t } from '../language/translate.ts';

/** The server and the visitor, as far as they are known yet. */
export const Visit = createContext<{
  readonly server?: ServerLabel | undefined;
  readonly visitor?: SignInState | undefined;
}>({});

/** The end of "Allow changes" in this tab. It guards against mistakes; ACLs guard the data. */
export const changesAllowedUntilMs = new Store(0);

/** The dialog of the frame that is open. */
export const openDialog = new Store<'signIn' | 'search' | 'settings' | undefined>(undefined);

/** The time for which changes are still allowed; 0 if the console is read only. */
export function useChangesLeftMs(): number {
  const { visitor } = useContext(Visit);
  const leftMs = useStore(changesAllowedUntilMs) - useNow();
  return visitor?.mayWrite ? Math.max(0, leftMs) : 0;
}

/** The properties of a button that changes something: in read-only mode it says why it is off. */
export function useWriteButton(isPermitted = true): {
  disabled: boolean;
  label: string | undefined;
} {
  const { visitor } = useContext(Visit);
  if (useChangesLeftMs() === 0) return { disabled: true, label: readOnlyReason(visitor) };
  return { disabled: !isPermitted, label: isPermitted ? undefined : t('You have no permission.') };
}

/** Says why the console is read only, and how to change that. */
export function readOnlyReason(visitor: SignInState | undefined): string {
  if (visitor?.mayWrite) return t('To make changes, press “Allow changes”.');
  if (visitor?.writes === 'off') return t('Changes over HTTP are switched off (admin.writes).');
  return t('To make changes, sign in as a user that an ACL names.');
}

/** Whether the identity of the visitor comes from a certificate, which no page can withdraw. */
export function hasOnlyCertificate({ identity, certificate }: SignInState): boolean {
  return identity?.scheme === 'x509' && identity.user === certificate;
}

/** The name of the cluster; without one, the hosts of its members. */
export function clusterName(server: ServerLabel | undefined): string {
  return server?.clusterName ?? ([...new Set(server?.hosts)].join(', ') || location.hostname);
}
