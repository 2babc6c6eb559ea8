import type { Unread } from '@meerkat/client/walk';
import { JuteReader } from '@meerkat/protocol';
import { adminLimits } from '../base/limits.ts';
import { Sequence } from '../base/sequence.ts';
import { Slots } from '../base/slots.ts';
import type { Visitor } from '../base/visitor.ts';
import type { MainThread } from '../channel/main-thread.ts';

/**
 * Sorts lists of children, and keeps the recent ones. For a further page of an unchanged list, the
 * main thread only checks the permission.
 */
export class ChildLists {
  readonly #main: MainThread;
  /** By path. The last used one comes last. */
  readonly #kept = new Map<string, KeptList>();
  /** One list at a time, so that many requests for a long one do not multiply its memory. */
  readonly #loads = new Sequence();
  readonly #waiting = new Slots(adminLimits.waitingQueriesMax, 'requests for children');
  #keptBytes = 0;

  constructor(main: MainThread) {
    this.#main = main;
  }

  /** Returns the current children of a znode. */
  get(visitor: Visitor, path: string): Promise<ChildList | Unread> {
    return this.#waiting.run(() => this.#loads.run(() => this.#load(visitor, path)));
  }

  async #load(visitor: Visitor, path: string): Promise<ChildList | Unread> {
    const kept = this.#kept.get(path);
    const answer = await this.#main.ask('children', visitor, path, kept?.tag ?? null);
    if (typeof answer === 'string') return answer;
    const { tag, pzxid, zxid } = answer;
    const list = answer.names === null ? (kept as KeptList) : sorted(path, tag, answer.names);
    this.#keep(path, list);
    return { names: list.names, pzxid, zxid };
  }

  #keep(path: string, list: KeptList): void {
    this.#drop(path);
    for (const oldest of this.#kept.keys()) {
      if (this.#keptBytes + list.bytes <= adminLimits.keptChildrenBytesMax) break;
      this.#drop(oldest);
    }
    this.#kept.set(path, list);
    this.#keptBytes += list.bytes;
  }

  #drop(path: string): void {
    this.#keptBytes -= this.#kept.get(path)?.bytes ?? 0;
    this.#kept.delete(path);
  }
}

/** The sorted names of a znode's children, as of the transaction `zxid`. */
export interface ChildList {
  readonly names: readonly string[];
  readonly pzxid: number;
  readonly zxid: number;
}

interface KeptList {
  readonly tag: string;
  readonly names: readonly string[];
  /** An estimate of its memory. */
  readonly bytes: number;
}

function sorted(path: string, tag: string, vector: Uint8Array): KeptList {
  const reader = new JuteReader(vector);
  const names = Array.from({ length: reader.readInt() }, () => reader.readString()).sort();
  return { tag, names, bytes: listBytes + path.length + vector.length + names.length * nameBytes };
}

const listBytes = 1024;
const nameBytes = 24;
