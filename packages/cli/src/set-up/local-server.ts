/** Asks the server on this machine, and its ensemble. */
import { Cluster } from '@meerkat/api';
import { isServing, stopText } from '@meerkat/api/text';
import { memberChangeLimits } from '../base/limits.ts';
import { poll } from '../base/poll.ts';
import { printLine } from '../base/run-operation.ts';
import { Connection } from '../connection/connection.ts';
import { EnsembleRecord } from '../init/ensemble-record.ts';
import { InitError } from '../init/init-error.ts';
import { isActive } from '../service/service.ts';
import { AdminClient, AdminError } from '../status/admin-client.ts';
import { askToStop } from '../status/ask-to-stop.ts';

export class LocalServer {
  readonly #id: number;
  readonly #file: string;
  readonly #waitMs: number;

  /** @param file the `client.properties` of its tools */
  constructor(id: number, file: string, waitMs: number) {
    this.#id = id;
    this.#file = file;
    this.#waitMs = waitMs;
  }

  /** Waits for the permit to stop. @throws Error */
  async untilPermitted(force: boolean): Promise<void> {
    let [reported, remedy] = ['', ''];
    await poll(this.#waitMs, async () => {
      const own = await answerOf(askToStop(this.#admin(), force ? { force } : {}));
      const stop = own instanceof AdminError ? null : own.stop;
      const reason = own instanceof AdminError ? own.message : stopText(own, 'en').sentence;
      remedy = stop?.safe ? '' : stop?.obstacle ? 'pass --force' : stopRemedy;
      if (remedy !== '' && reason !== reported) {
        printLine(`Waiting to restart member ${this.#id}. ${reason}`);
      }
      reported = reason;
      const isHopeless = stop?.obstacle === 'lastObserver' && stop.missing.length === 0;
      return remedy === '' || isHopeless;
    });
    if (remedy === '') return;
    throw new Error(
      `Cannot restart member ${this.#id} safely, so it keeps its settings. To restart it anyway, ${remedy}`,
    );
  }

  /**
   * Waits for a server that has just been started.
   *
   * @param mustServe otherwise, it gets a moment for that
   * @returns null if it serves; else the reason
   */
  async untilStarted(mustServe: boolean): Promise<string | null> {
    const failure = (what: string): Error =>
      new Error(
        `Member ${this.#id} is set up, but ${what}. Read its log: journalctl -u meerkat -n 20`,
      );
    let reason: string | null = null;
    const hasState = (isWanted: typeof isServing) => async (): Promise<boolean> => {
      if (!isActive()) throw failure('its server has exited');
      const cluster = await answerOf(this.#admin().get('/cluster', Cluster));
      if (cluster instanceof AdminError) return false;
      const state = cluster.members.find(({ self }) => self)?.state ?? 'looking';
      reason = isServing(state) ? null : (cluster.health.wait?.text ?? cluster.explanation);
      return isWanted(state);
    };
    const isStarted = hasState(mustServe ? isServing : (state) => state !== 'recovering');
    if (!(await poll(this.#waitMs, isStarted))) {
      throw failure(`does not ${mustServe ? 'serve' : 'answer'} after ${this.#waitMs / 1000} s`);
    }
    await poll(memberChangeLimits.joinMs, hasState(isServing));
    return reason;
  }

  /**
   * Runs an action on the record. Returns null if that is out of reach, as before the founding.
   *
   * @param isOwnOnly whether only this member is asked: the others may not know the superuser yet
   */
  withRecord<T>(
    action: (record: EnsembleRecord) => Promise<T>,
    isOwnOnly = false,
  ): Promise<T | null> {
    const use = async (): Promise<T> => {
      const connection = this.#connection();
      const all = connection.server ?? '';
      const server = isOwnOnly ? all.replace(/,.*/, '') : all;
      return EnsembleRecord.use(server, connection.clientOptions(), action);
    };
    return use().catch((error: unknown) => {
      if (error instanceof InitError) throw error;
      return null;
    });
  }

  #connection(): Connection {
    return new Connection({ clientConfiguration: this.#file }, { environment: {} });
  }

  #admin(): AdminClient {
    const connection = this.#connection();
    return new AdminClient({ urls: connection.adminUrls(true), tls: connection.tls });
  }
}

const stopRemedy = 'run systemctl stop meerkat, and then this command again';

function answerOf<T>(request: Promise<T>): Promise<T | AdminError> {
  return request.catch((error: unknown) => {
    if (error instanceof AdminError) return error;
    throw error;
  });
}
