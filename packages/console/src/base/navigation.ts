import { linkTo, type Parameters, parseRoute } from './route.ts';
import { Store } from './store.ts';

/** The route in the address bar. */
export const route = new Store(parseRoute(location.hash));

addEventListener('hashchange', readRoute);

/** Follows `link`, with a new entry in the browser's history. */
export function navigate(link: string): void {
  if (link !== location.hash) history.pushState(null, '', link);
  readRoute();
}

/** The link to the current screen with some parameters changed. */
export function linkWith(changed: Parameters): string {
  return linkTo(route.value.screen, { ...route.value.parameters, ...changed });
}

/** Changes parameters without a new entry in the browser's history, as filters do. */
export function setParameters(changed: Parameters): void {
  history.replaceState(null, '', linkWith(changed));
  readRoute();
}

function readRoute(): void {
  route.set(parseRoute(location.hash));
}
