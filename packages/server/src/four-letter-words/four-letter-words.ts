import type { ReplicaState } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import type { ClientConnection, ClientPeer } from '../listener/client-connection.ts';
import type { WordAnswer } from '../listener/long-answers.ts';
import type { WordListener } from '../listener/node-network.ts';
import type { Log } from '../logging/log.ts';
import { type PathFilter, senderFilter } from './hidden-paths.ts';
import { conf, dirs, envi, gtmk, hash, isro, ruok } from './machine-words.ts';
import { mntr } from './monitor-word.ts';
import { cons, crst, peerText, srst, srvr, stat } from './status-words.ts';
import { dump, wchc, wchp, wchs } from './watch-words.ts';
import type { Word, WordContext } from './word-context.ts';

/** All four-letter words. */
export const wordsByName: Readonly<Record<string, Word>> = {
  conf,
  cons,
  crst,
  dirs,
  dump,
  envi,
  gtmk,
  hash,
  isro,
  mntr,
  ruok,
  srst,
  srvr,
  stat,
  stmk: ({ traceMask }) => String(traceMask),
  wchc,
  wchp,
  wchs,
};

/** The sender of a word. */
type WordPeer = ClientPeer & { readonly stream: Partial<ClientConnection['stream']> };

/** The words that change something. */
const adminWords: readonly string[] = ['crst', 'srst', 'stmk'];

/** The words that list paths. */
const pathWords: readonly string[] = ['dump', 'wchc', 'wchp'];

/** The words that a rule takes away. */
const restrictedWords: readonly string[] = [...adminWords, ...pathWords];

/** The bytes that telnet sends when it is closed. They get no answer. */
const telnetClose = 0xfff4fffd | 0;
const telnetCloseName = 'telnet close';
const setTraceMask = codeOf('stmk');

const names = new Map<number, string>(Object.keys(wordsByName).map((name) => [codeOf(name), name]));
names.set(telnetClose, telnetCloseName);

/** Answers four-letter words, the first four bytes of a connection. */
export class FourLetterWords implements WordListener {
  readonly #context: WordContext;
  readonly #log: Log;
  readonly #state: ReplicaState;
  readonly #isAllowed: (word: string) => boolean;

  constructor(context: WordContext, log: Log, state: ReplicaState) {
    this.#state = state;
    this.#context = context;
    this.#log = log;
    const { words, replica } = context.config;
    this.#isAllowed = readWhitelist(words.whitelist, replica.readOnlyModeEnabled);
  }

  isWord(code: number): boolean {
    return names.has(code);
  }

  argumentBytes(code: number): number {
    return code === setTraceMask && this.#isAllowed('stmk') ? 8 : 0;
  }

  onWord(connection: WordPeer, code: number, argument: bigint): WordAnswer | null {
    const name = names.get(code) ?? '';
    this.#context.view.onWordReceived();
    if (adminWords.includes(name)) {
      this.#log.audit?.record('admin', {
        operation: 'fourLetterWord',
        result: this.#isAllowed(name) ? 'success' : 'failure',
        client: connection.address,
        details: { word: name },
      });
    }
    if (!this.#isAllowed(name)) {
      return `${name} is not executed because it is not in the whitelist.\n`;
    }
    if (restrictedWords.includes(name) && this.#isRestricted(connection)) {
      return `${name} is not executed because a rule blocks or confines this client.\n`;
    }
    const word = wordsByName[name];
    if (word === undefined) return null;
    this.#log.debug('four-letter word', { word: name, peer: peerText(connection) });
    if (code === setTraceMask) this.#context.traceMask = argument;
    try {
      const maySee = pathWords.includes(name) ? this.#filterOf(connection) : undefined;
      const answer = word(this.#context, connection.portKind, maySee);
      return typeof answer === 'string' ? answer : this.#guarded(name, answer);
    } catch (error) {
      this.#logFailure(name, error);
      return null;
    }
  }

  #filterOf({ address, port, stream }: WordPeer): PathFilter {
    const sender = { address, port, secure: stream.secure === true };
    return senderFilter(this.#state, sender, stream.identities ?? []);
  }

  /** A word has no sign-in, so only the address and the certificate are known. */
  #isRestricted({ address, stream: { identities = [] } }: WordPeer): boolean {
    const { x509Superuser } = this.#context.config.replica.access;
    if (identities.some(({ id }) => id === x509Superuser)) return false;
    const rules = this.#state.rules.inForce.of([{ scheme: 'ip', id: address }, ...identities]);
    return rules?.isBlocked === true || rules?.isConfined === true;
  }

  /** Passes lines on. An error ends the answer. */
  *#guarded(name: string, lines: Iterable<string>): Iterable<string> {
    try {
      yield* lines;
    } catch (error) {
      this.#logFailure(name, error);
    }
  }

  #logFailure(name: string, error: unknown): void {
    this.#log.warnRateLimited('word-failed', 'a four-letter word failed', {
      word: name,
      error: errorText(error),
    });
  }
}

/** Returns the four bytes of a word as an int. */
export function codeOf(word: string): number {
  return Buffer.from(word, 'latin1').readInt32BE(0);
}

/**
 * Returns a function that checks whether a word is enabled (`FourLetterCommands.isEnabled`). `*`
 * enables all words. `srvr` is always enabled because zkServer.sh needs it, `isro` in read-only
 * mode.
 *
 * @param configured words separated by commas
 */
function readWhitelist(
  configured: string,
  readOnlyModeEnabled: boolean,
): (word: string) => boolean {
  const words = new Set(['srvr']);
  if (readOnlyModeEnabled) words.add('isro');
  for (const word of configured.split(',')) {
    if (word.trim() === '*') return () => true;
    words.add(word.trim());
  }
  return (word) => words.has(word);
}
