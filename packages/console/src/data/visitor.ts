/**
 * A page belongs to one visitor. When the visitor changes, each window of the browser is emptied
 * and loaded again, so that no value, draft or cache of one user is left for the next.
 */
import { route } from '../base/navigation.ts';
import { linkTo } from '../base/route.ts';
import { Store } from '../base/store.ts';
import { localKey } from './local-key.ts';

/** Whether the visitor of this page has left. The page then shows nothing. */
export const hasVisitEnded = new Store(false);

/** Whether this page was loaded again because the server had ended the sign-in of the last one. */
export const wasSignedOut = new Store(false);

/** Ends the visit when another window signs in or out, and when the local key changes. */
export function followOtherWindows(): void {
  wasSignedOut.set(history.state === signedOutState);
  if (wasSignedOut.value) history.replaceState(null, '');
  otherWindows.addEventListener('message', () => endVisit());
  localKey.subscribe(() => endVisit());
  // A page that the browser has kept for its Back button has missed the messages.
  addEventListener('pageshow', ({ persisted }) => persisted && endVisit({ keepsAddress: true }));
}

/** With these headers, the server runs a request for the visitor of this page, or not at all. */
export function visitorHeaders(): Record<string, string> {
  return {
    ...(tag !== null && { 'meerkat-visitor': tag }),
    ...(localKey.value !== '' && { 'meerkat-local-key': localKey.value }),
  };
}

/** Ends the visit if the server has seen another visitor, as after the end of a sign-in. */
export function checkVisitor({ headers }: Response): void {
  // An answer without the header comes from a proxy, or from before the server knew the visitor.
  const answered = headers.get('meerkat-visitor') ?? tag;
  tag ??= answered;
  if (answered !== tag && !isChanging) endVisit({ state: signedOutState });
}

/**
 * Ends the visit in all windows, once `change` has signed in or out.
 *
 * @param keepsAddress whether this window returns to the znode or the filters that it shows
 */
export async function changeVisitor(
  change: () => Promise<unknown>,
  { keepsAddress }: { keepsAddress: boolean },
): Promise<void> {
  isChanging = true;
  await change().finally(() => (isChanging = false));
  otherWindows.postMessage(null);
  endVisit({ keepsAddress });
}

/** Makes the browser ask before it leaves the page while `isAtStake`. The result ends that. */
export function warnBeforeLeaving(isAtStake: () => boolean = () => true): () => void {
  // The next visitor must not be able to keep the page.
  const warn = (event: Event) => !hasVisitEnded.value && isAtStake() && event.preventDefault();
  addEventListener('beforeunload', warn);
  return () => removeEventListener('beforeunload', warn);
}

const otherWindows = new BroadcastChannel('meerkat.visitor');
/** The server's name for the visitor of this page; null before its first answer. */
let tag: string | null = null;
let isChanging = false;
/** The state of the browser's history, which outlasts a reload. */
const signedOutState = 'signedOut';

function endVisit({ keepsAddress = false, state = '' } = {}): void {
  if (hasVisitEnded.value) return;
  hasVisitEnded.set(true);
  // The address can have a private name.
  if (!keepsAddress) history.replaceState(state, '', linkTo(route.value.screen));
  location.reload();
}
