import { parentOf } from '@meerkat/protocol';
import type { Dispatcher } from '../base/listeners.ts';
import { toClientPath, toServerPath } from '../base/paths.ts';
import { askForAccessNotices } from '../operations/watching.ts';
import { noTarget, Request } from '../requests/request.ts';
import type { RequestQueue } from '../requests/request-queue.ts';
import { isUnanswered } from '../requests/retry.ts';

/** Gets the znode that has to be read again, with all below it. */
export type AccessListener = (path: string) => void;

/**
 * Asks each connection for access notices (`protocol/access-notices.ts`) while there are
 * listeners, and delivers them in the order of the events and replies.
 */
export class AccessNotices {
  readonly #chroot: string;
  readonly #dispatcher: Dispatcher;
  /** By the server's path of their subtree. */
  readonly #listeners = new Map<string, Set<AccessListener>>();
  /** The queue of a connection that has not been asked yet. */
  #unasked: RequestQueue | null = null;
  /** The last answer; null before the first. */
  #areSent: boolean | null = null;

  constructor(chroot: string, dispatcher: Dispatcher) {
    this.#chroot = chroot;
    this.#dispatcher = dispatcher;
  }

  /** Whether the server sends notices. It is known before the answer of a listener's first read. */
  get areSent(): boolean {
    return this.#areSent === true;
  }

  /** Follows a subtree, as far as the client watches it, until the result is called. */
  listen(root: string, listener: AccessListener): () => void {
    const serverPath = toServerPath(this.#chroot, root);
    const listeners = this.#listeners.get(serverPath) ?? new Set();
    this.#listeners.set(serverPath, listeners.add(listener));
    this.#ask();
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) this.#listeners.delete(serverPath);
    };
  }

  /** Call it before the watches are set again, so that no change comes between the two. */
  onConnected(queue: RequestQueue): void {
    this.#unasked = queue;
    if (this.#listeners.size > 0) this.#ask();
  }

  onDisconnected(): void {
    this.#unasked = null;
  }

  /** @param serverPath empty for all znodes */
  onNotice(serverPath: string): void {
    if (serverPath === '') {
      for (const root of this.#listeners.keys()) this.#dispatch(root, root);
      return;
    }
    for (let root = serverPath; root.startsWith('/'); root = parentOf(root)) {
      this.#dispatch(root, serverPath);
      if (root === '/') return;
    }
  }

  #dispatch(root: string, serverPath: string): void {
    const path = toClientPath(this.#chroot, serverPath);
    this.#dispatcher.dispatch(this.#listeners.get(root) ?? [], path);
  }

  #ask(): void {
    if (this.#unasked === null) return;
    const decode = (): void => {
      // The last server may have hidden changes.
      if (this.#areSent === false) this.onNotice('');
      this.#areSent = true;
    };
    const request = new Request({ ...askForAccessNotices, decode }, noTarget, null, null);
    request.promise.catch((error: unknown) => {
      if (!isUnanswered(error)) this.#areSent = false;
    });
    this.#unasked.submitSpecial(requestXid, request);
    this.#unasked = null;
  }
}

/** Calls count from 1, and servers give a meaning to negative xids. */
const requestXid = 0;
