import { memoryLimits } from './memory-limits.ts';

/** The limits at which a process is ended, bytes. */
export interface ProcessLimits {
  readonly memoryBytes: number;
  /** For the objects in the JavaScript heap that live for long. */
  readonly heapBytes: number;
}

/** The fixed parts of a member's memory for what is not replicated (`docs/reference/limits.md`). */
export class MemoryShares {
  watchBytesMax: number = Infinity;
  sessionBytesMax: number = Infinity;
  /**
   * For the unread replies of all clients, and for Keeper's reads. The packets for all learners get
   * twice as much, and unfinished requests half.
   */
  queueBytesMax: number = Infinity;
  /** Measured by the server: how much its own process can still grow. */
  freeBytes: number = Infinity;
  /** Measured by the server: the kernel's buffers for sockets, if they count against the limit. */
  socketBytes = 0;

  /** Size of a list of children, which is copied twice on its way to the socket. */
  get listBytesMax(): number {
    return this.queueBytesMax / 3;
  }

  resize({ memoryBytes, heapBytes }: ProcessLimits): void {
    this.watchBytesMax = clientShare * memoryBytes;
    this.sessionBytesMax = Math.min(clientShare * memoryBytes, heapBytes / 2);
    this.queueBytesMax = queueShare * memoryBytes;
  }

  /**
   * Returns the free part of a share. A client may grow while it has less than that, so it never
   * takes the whole share.
   *
   * Data and shares together exceed the memory, since few members need all of them. So a share also
   * ends with the memory, but for a small part with which an operator can sign in.
   */
  freeOf(shareBytes: number, usedBytes: number): number {
    const certainBytes = reserveShare * shareBytes - usedBytes;
    return Math.min(shareBytes - usedBytes, Math.max(this.freeBytes, certainBytes));
  }
}

/** Returns an estimate of the heap that sessions and connections take, bytes. */
export function sessionBytesOf(sessionCount: number, connectionCount: number): number {
  return sessionCount * sessionBytes + connectionCount * connectionBytes;
}

const { clientShare, queueShare, reserveShare, sessionBytes, connectionBytes } = memoryLimits;
