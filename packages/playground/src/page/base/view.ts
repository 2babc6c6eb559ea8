/** The choices of the user that several parts of the page follow. */
import { Store } from '@meerkat/console/shared';
import type { Channel, RecordedEvent } from '../../recording/events.ts';
import type { NodeName } from '../../recording/names.ts';

/** The id of the member that the panels show; null for the leader. */
export const selectedMember = new Store<number | null>(null);
/** The client that the shell shows; null for the first one. */
export const selectedClient = new Store<NodeName | null>(null);
/** The znode that the Stat is shown for. */
export const selectedPath = new Store<string | null>(null);
/** The event that the stage and the tables highlight. */
export const selectedEvent = new Store<RecordedEvent | null>(null);
/** The open tab of the panels. */
export const selectedPanel = new Store<'tree' | 'stat' | 'sessions' | 'log'>('tree');
/** Whether heartbeats are shown. */
export const showsPings = new Store(false);
/** Whether the requests of clients and their replies are shown. */
export const showsClients = new Store(true);

/** The messages that are neither drawn nor stepped to. */
export function hiddenChannels(): Channel[] {
  const hidden: Channel[] = [];
  if (!showsPings.value) hidden.push('ping');
  if (!showsClients.value) hidden.push('client');
  return hidden;
}

/** Restores the defaults, for a new world. */
export function resetView(): void {
  for (const store of [selectedMember, selectedClient, selectedPath, selectedEvent])
    store.set(null);
  selectedPanel.set('tree');
  showsPings.set(false);
  showsClients.set(true);
}
