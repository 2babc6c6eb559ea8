/** The next steps that the commands print after a change of the folder. */
import { shellWord } from '@meerkat/protocol';
import { listedOf, type Member } from './manifest.ts';

/** How the directory of a member gets to run. */
export function setUpAdvice({ id, host }: Member): string {
  return `copy to ${host}, and run there as root: meerkat set-up zk${id}`;
}

/** Follows a change of the members. */
export function addressAdvice(members: readonly Member[]): string {
  const files = members[0]?.adopted ? 'client.properties' : 'client.properties and connect.txt';
  return `Each ${files} in the folder has the new addresses: hand them out. The client.properties on a member's machine keeps the old ones until you copy its directory there, and run meerkat set-up again.`;
}

/** Names the members that the applications use, unless that is all of them. */
export function tierAdvice(members: readonly Member[]): string[] {
  const hosts = listedOf(members).flatMap(({ isObserver, host }) => (isObserver ? host : []));
  if (hosts.length === 0) return [];
  const risk = hosts.length === 1 ? ' Add a second one, or they depend on that machine.' : '';
  return [`The files of the applications name only the observers: ${hosts.join(', ')}.${risk}`];
}

/** Says what a backup store needs on the members. */
export function storeAdvice(store: string | undefined): string[] {
  if (store === undefined) return [];
  return store.startsWith('/')
    ? [
        `Before the set-up, mount the same file system for ${shellWord(store)} on all members. The user of the service, by default zookeeper, must be able to write there.`,
      ]
    : ['Before the set-up, put the variables for S3 into /etc/meerkat/backup.env on all members.'];
}

/** The day on which certificates expire. */
export function dayOf(date: Date): string {
  return date.toISOString().slice(0, 10);
}

/** Meerkat has issued none of the keys of an adopted member, so it cannot block them. */
export const adoptedRemovalAdvice =
  "The old machine keeps the superuser's credentials, and its access to the ports between members. Erase its files, or see docs/guides/maintenance.md#removed-members";
