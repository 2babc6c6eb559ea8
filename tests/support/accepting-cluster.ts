import { setImmediate as nextTurn } from 'node:timers/promises';
import { silentLog } from '#packages/server/src/logging/log.ts';
import type { InquiryResult } from '#packages/server/src/members/inquiry.ts';
import { LossAcceptor } from '#packages/server/src/members/loss-acceptor.ts';
import { ScriptedCluster } from '#packages/simulator/src/ensemble/scripted-cluster.ts';

/** A simulated ensemble whose members can run the server's code of `acceptLossAutomatically`. */
export class AcceptingCluster extends ScriptedCluster {
  /** The lines that this code has logged after its start, as `id accepts` or `id withdraws`. */
  readonly decisions: string[] = [];
  /** Called with each of these lines. */
  onDecision: (line: string) => void = () => {};
  readonly #acceptors = new Map<number, LossAcceptor>();

  override onRole = ({ id }: { id: number }): void => this.#acceptors.get(id)?.onRole();

  /** Starts members with the key. They run during `run`. */
  startWithKey(...ids: number[]): void {
    for (const id of ids) {
      this.#acceptors.delete(id);
      this.member(id).start();
      const member = this.member(id).replica?.member;
      if (!member) throw new Error(`Member ${id} has not started`);
      const warn = (text: string): void => {
        if (text.includes('is set')) return;
        const line = `${id} ${text.includes('withdrawn') ? 'withdraws' : 'accepts'}`;
        if (line.endsWith('accepts')) this.giveUp(this.member(id).lastProcessedZxid + 1);
        this.decisions.push(line);
        this.onDecision(line);
      };
      const inquirer = { ask: (other: number) => this.#ask(id, other) };
      const log = { ...silentLog, warn, warnRateLimited: (_: string, text: string) => fail(text) };
      const acceptor = new LossAcceptor(member, inquirer, member.context.clock, log);
      this.#acceptors.set(id, acceptor);
      acceptor.start();
    }
  }

  kill(...ids: number[]): void {
    for (const id of ids) {
      this.member(id).crash('kill');
      this.#acceptors.delete(id);
    }
  }

  /** Advances the clock, and lets inquiries end meanwhile. */
  async run(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= stepMs) {
      this.advance(stepMs);
      await nextTurn();
      // The engine sends what an acceptor has caused at the end of the turn.
      for (const { replica } of this.members) replica?.onTurnEnd();
    }
  }

  /** Like a real member, the asked one refuses a server that its list lacks. */
  #ask(from: number, to: number): Promise<InquiryResult> {
    const { replica, isPaused } = this.member(to);
    if (!replica?.member?.view.member(from) || isPaused) return Promise.resolve('unreachable');
    const answer = this.#acceptors.get(to)?.answer();
    return Promise.resolve(answer === undefined ? 'unsupported' : { answer });
  }
}

function fail(text: string): never {
  throw new Error(text);
}

const stepMs = 20;
