import { ArchiveError } from '@meerkat/archive';
import type { ArchiverMessage, ServerAnswers, ServerMessage } from '@meerkat/server/members';

/** The channel to the server that has started this process. The process ends with it. */
export class ServerChannel {
  readonly #waiting = new Map<number, (answer: never) => void>();
  #lastId = 0;

  /** @throws ArchiveError unless a server has started this process */
  constructor() {
    if (process.connected !== true) {
      throw new ArchiveError('Only a server runs this command. Set backup.store in its zoo.cfg.');
    }
    process.on('message', ({ id, answer }: ServerMessage) => {
      this.#waiting.get(id)?.(answer as never);
      this.#waiting.delete(id);
    });
    // An exit would wait for the threads that a hanging folder blocks.
    process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  }

  /** Waits for the answer as long as the server runs. */
  ask<Question extends keyof ServerAnswers>(question: Question): Promise<ServerAnswers[Question]> {
    return new Promise((resolve) => {
      this.#waiting.set(++this.#lastId, resolve);
      send({ id: this.#lastId, question });
    });
  }

  /** @param hasBackup or the reason why that is unknown */
  tellOfStore(hasBackup: boolean | string): void {
    send({ hasBackup });
  }

  /** Writes a line to the server's log. */
  log(level: 'info' | 'warn', text: string): void {
    send({ level, text });
  }
}

/** A failure is followed by `disconnect`. */
function send(message: ArchiverMessage): void {
  process.send?.(message, () => {});
}
