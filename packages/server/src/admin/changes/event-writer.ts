import type { Writable } from 'node:stream';
import type { ChangeEvent, EndEvent, HelloEvent } from '@meerkat/api';
import type { Transaction } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { adminLimits } from '../base/limits.ts';
import type { Entry } from './change-filter.ts';

/** Writes server-sent events. The id of each is the zxid after which a reader can resume. */
export class EventWriter {
  readonly #output: Writable;
  readonly #keepAlive: NodeJS.Timeout;
  #zxid: number;

  /** Writes `hello`. */
  constructor(output: Writable, afterZxid: number, currentZxid: number) {
    this.#output = output;
    this.#zxid = afterZxid;
    const hello = message('hello', afterZxid, { zxid: formatZxid(currentZxid) });
    output.write(`retry: ${retryMs}\n${hello}`);
    // The id keeps the reader of a quiet path from falling behind the oldest log.
    const ping = (): unknown => output.write(`: alive\nid: ${formatZxid(this.#zxid)}\n\n`);
    this.#keepAlive = setInterval(ping, adminLimits.streamKeepAliveMs);
  }

  /** All changes up to this zxid are written. */
  get zxid(): number {
    return this.#zxid;
  }

  /** Whether the stream has neither ended nor lost its reader. */
  get isOpen(): boolean {
    return !this.#output.destroyed && !this.#output.writableEnded;
  }

  /**
   * Writes the changes up to a zxid, an event for each transaction. Ends a reader that is stuck.
   */
  async write(entries: readonly Entry[], throughZxid: number): Promise<void> {
    if (!this.isOpen) return;
    if (entries.length > 0) this.#output.write(Buffer.from(changeMessages(entries)));
    this.#zxid = Math.max(this.#zxid, throughZxid);
    if (this.#output.writableLength < adminLimits.streamUnsentBytesMax) return;
    if (!(await this.#drains())) this.close('slow');
  }

  /** Writes `end`, and later disconnects a reader that does not take it. Idempotent. */
  close(reason: EndEvent['reason']): void {
    clearInterval(this.#keepAlive);
    if (!this.isOpen) return;
    const timer = setTimeout(() => this.#output.destroy(), adminLimits.streamKeepAliveMs);
    this.#output.once('close', () => clearTimeout(timer));
    this.#output.end(message('end', this.#zxid, { reason }));
  }

  #drains(): Promise<boolean> {
    return new Promise((resolve) => {
      const finish = (hasDrained: boolean): void => {
        clearTimeout(timer);
        this.#output.off('drain', onDrain);
        resolve(hasDrained);
      };
      const onDrain = (): void => finish(true);
      const timer = setTimeout(() => finish(false), adminLimits.streamDrainMs);
      this.#output.on('drain', onDrain);
    });
  }
}

const retryMs = 2000;

function changeMessages(entries: readonly Entry[]): string {
  const events = new Map<Transaction, ChangeEvent>();
  for (const { transaction, change } of entries) {
    const { zxid, timeMs: time, session } = transaction;
    const event = events.get(transaction) ?? { zxid: formatZxid(zxid), time, session, changes: [] };
    event.changes.push({ type: change.type, path: change.path, version: change.version });
    events.set(transaction, event);
  }
  return Array.from(events, ([{ zxid }, event]) => message('change', zxid, event)).join('');
}

function message(name: string, zxid: number, data: HelloEvent | ChangeEvent | EndEvent): string {
  return `id: ${formatZxid(zxid)}\nevent: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
}
