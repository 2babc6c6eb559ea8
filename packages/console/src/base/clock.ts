import { Store, useStore } from './store.ts';

/** Whether the tab is visible. A hidden tab sends no requests. */
export const isVisible = new Store(!document.hidden);

const seconds = new Store(0);
let serverAheadMs = 0;

setInterval(() => seconds.set(seconds.value + 1), 1000);
document.addEventListener('visibilitychange', () => isVisible.set(!document.hidden));

/** The time of the browser in ms. Renders the component every second. */
export function useNow(): number {
  useStore(seconds);
  return Date.now();
}

/** Like {@link useNow} with the clock of the server, for the age of times that it reports. */
export function useServerNow(): number {
  return useNow() + serverAheadMs;
}

/** Records the time that the server has just reported. */
export function setServerTime(timeMs: number): void {
  serverAheadMs = timeMs - Date.now();
}
