import type { ServerProcess } from '../support/server-process.ts';
import type { Recorder } from './recorder.ts';

/** Reads the roles and epochs of the members from their log output. */
export class RoleReader {
  readonly #recorder: Recorder;
  readonly #readTo = new Map<number, number>();

  constructor(recorder: Recorder) {
    this.#recorder = recorder;
  }

  /** Reads the complete lines that a member has logged since the last call. */
  read({ id, log }: ServerProcess): void {
    const from = this.#readTo.get(id) ?? 0;
    const to = log.lastIndexOf('\n') + 1;
    this.#readTo.set(id, to);
    for (const [, what, epoch] of log.slice(from, to).matchAll(roles)) {
      const role = what === 'leads' ? 'leading' : 'following';
      this.#recorder.note({ member: id, role, epoch: Number(epoch) });
    }
  }
}

const roles = /server \d+ (leads|follows)[^\n]*? epoch=(\d+)/g;
