/** Asks the server on this machine, and its ensemble. */

import { Cluster, type ClusterMember, type MemberState, type StopAdvice } from '@meerkat/api';
import { isServing, stopText } from '@meerkat/api/text';
import { NoAuthError } from '@meerkat/client';
import { askWord, memberClient, parseSrvr } from '@meerkat/server/members';
import { AdminClient, AdminError } from '../admin/admin-client.ts';
import { askToStop } from '../admin/ask-to-stop.ts';
import { type HostAndPort, parseHosts } from '../base/dial.ts';
import { NoAnswerError } from '../base/exit-codes.ts';
import { memberChangeLimits } from '../base/limits.ts';
import { poll } from '../base/poll.ts';
import { printLine } from '../base/run-operation.ts';
import { Target } from '../lookup/target.ts';
import { isActive } from '../machine/service.ts';
import { EnsembleRecord } from './ensemble-record.ts';
import { InitError, reasonOf } from './init-error.ts';
import type { SettingsRecord } from './settings-record.ts';

/** The addresses and the identity in the `client.properties` of a member's tools. */
export function toolsIn(file: string): Target {
  return new Target({ clientConfiguration: file }, { environment: {} });
}

export class LocalServer {
  readonly #id: number;
  readonly #connection: () => Target;
  readonly #waitMs: number;
  readonly #hasAdminServer: boolean;
  readonly #ownAdmin: AdminClient | undefined;

  /**
   * @param connection has this member first. A set-up writes its file only later
   * @param admin its admin server, if that is not the one of `connection`
   */
  constructor(
    id: number,
    connection: () => Target,
    waitMs: number,
    hasAdminServer = true,
    admin?: AdminClient,
  ) {
    this.#ownAdmin = admin;
    this.#id = id;
    this.#connection = connection;
    this.#waitMs = waitMs;
    this.#hasAdminServer = hasAdminServer;
  }

  /**
   * Waits for the permit to stop.
   *
   * @param needsPermit see `askToStop`
   * @throws Error
   */
  untilPermitted(force: boolean, needsPermit = false): Promise<void> {
    return this.#untilSafe(this.#waitMs, { ...(force && { force }), needsPermit }, () => false);
  }

  /**
   * Fails like `untilPermitted`, but takes no permit, and does not wait for its turn.
   *
   * @param renews whether the real run first installs other certificates, which are only this
   *   member's
   */
  untilPermittable(force: boolean, renews = false): Promise<void> {
    const waitMs = Math.min(this.#waitMs, memberChangeLimits.restartMs);
    return this.#untilSafe(waitMs, { permit: false }, ({ name, stop }) => {
      const obstacle = obstacleOf(stop);
      if (obstacle === 'permit' || (force && obstacle !== undefined)) return true;
      const isOfFiles = obstacle === 'expired' || obstacle === 'unusable';
      return renews && isOfFiles && stop.missing.every((each) => each === name);
    });
  }

  async #untilSafe(
    waitMs: number,
    question: Parameters<typeof askToStop>[1],
    isIgnored: (own: ClusterMember) => boolean,
  ): Promise<void> {
    let [reason, remedy, reportMs, isAnswered, isHopeless] = ['', '', 0, false, false];
    let isExpired = false;
    await poll(waitMs, async () => {
      const own = await answerOf(askToStop(this.#admin(), question));
      const stop = own instanceof AdminError ? null : own.stop;
      const text = own instanceof AdminError ? own.message : stopText(own, 'en').sentence;
      const obstacle = stop === null ? undefined : obstacleOf(stop);
      const isSafe = !(own instanceof AdminError) && (own.stop.safe || isIgnored(own));
      remedy = isSafe ? '' : obstacle ? 'pass --force' : stopRemedy;
      if (text !== reason) reportMs = performance.now() + memberChangeLimits.restartMs;
      else if (performance.now() >= reportMs) {
        const why = stop?.obstacle === 'permit' ? 'Another member restarts first.' : text;
        printLine(`Member ${this.#id} has no permit yet, so this command keeps waiting. ${why}`);
        reportMs = Infinity;
      }
      reason = text;
      // There is no member whose return would change the answer.
      isAnswered = stop !== null;
      isHopeless = stop?.missing.length === 0 && lasting.includes(stop.obstacle ?? stop.reason);
      // Only a real run may just have installed certificates, which the member has yet to load.
      isExpired = obstacle === 'expired';
      isHopeless ||= isExpired && question.permit === false;
      return isSafe || isHopeless;
    });
    if (remedy === '') return;
    const advice = isHopeless ? 'To' : 'Try again later, or to';
    throw new (isAnswered ? Error : NoAnswerError)(
      `Cannot restart member ${this.#id} safely, so it keeps running as it is. ${advice} restart it anyway, ${remedy}.\n${reason}${isExpired ? renewalAdvice : ''}`,
    );
  }

  /**
   * Waits for a server that may just have been started.
   *
   * @param mustServe otherwise, it gets a moment for that
   * @param limitMs shortens the wait
   * @returns null if it serves; else the reason
   */
  async untilStarted(mustServe: boolean, limitMs: number = Infinity): Promise<string | null> {
    const waitMs = Math.min(this.#waitMs, limitMs);
    let reportMs = performance.now() + memberChangeLimits.restartMs;
    let reason: string | null = null;
    const failure = (what: string): Error =>
      new Error(
        `Member ${this.#id} was started, but ${what}. ${logAdvice}${reason ? `\n${reason}` : ''}`,
      );
    const hasState = (isWanted: typeof isServing) => async (): Promise<boolean> => {
      const { state, wait } = await this.#status();
      if (state === 'unreachable') {
        if (isActive()) return false;
        throw failure('its server has exited');
      }
      reason = isServing(state) ? null : wait;
      if (mustServe && reason !== null && performance.now() >= reportMs) {
        printLine(`Waiting for member ${this.#id} to serve. ${reason}`);
        reportMs = Infinity;
      }
      return isWanted(state);
    };
    const isStarted = hasState(mustServe ? isServing : (state) => state !== 'recovering');
    if (!(await poll(waitMs, isStarted))) {
      throw failure(`does not ${mustServe ? 'serve' : 'answer'} after ${waitMs / 1000} s`);
    }
    if (reason !== null)
      await poll(Math.min(this.#waitMs, memberChangeLimits.joinMs), hasState(isServing));
    return reason;
  }

  /** Reads the record. Returns null if that is out of reach, as before the founding. */
  withRecord<T>(action: (record: EnsembleRecord) => Promise<T>): Promise<T | null> {
    return this.#useRecord(action, false).catch((error: unknown) => {
      if (error instanceof InitError) throw error;
      return null;
    });
  }

  /** Whether a member says that a rule blocks these tools. The client port gives no reason. */
  async isBlocked(): Promise<boolean> {
    const connection = this.#connection();
    const { tls } = connection;
    if (tls === undefined) return false;
    const ask = (url: string) =>
      answerOf(new AdminClient({ urls: [url], tls }).get('/cluster', Cluster));
    const answers = await Promise.all(connection.adminUrls().map(ask));
    return answers.some(
      (each) => each instanceof AdminError && each.message.includes(memberClient('')),
    );
  }

  /**
   * Writes the settings of this member into the record, and tries again after a failure.
   *
   * @throws Error
   */
  async recordSettings(settings: SettingsRecord): Promise<void> {
    let failure: unknown;
    const write = (): Promise<boolean> =>
      // The other members may not know the superuser yet.
      this.#useRecord((record) => record.writeSettings(this.#id, settings), true).then(
        () => true,
        (error: unknown) => {
          failure = error;
          return false;
        },
      );
    if (await poll(Math.min(this.#waitMs, memberChangeLimits.settleMsMax), write)) return;
    const problem =
      failure instanceof NoAuthError
        ? `the identity in ${this.#connection().file} is no superuser. Correct it in the directory`
        : `${reasonOf(failure).replace(/\.$/, '')}. Check \`meerkat status\``;
    throw new Error(
      `Member ${this.#id} has these settings, but the ensemble has not recorded them: ${problem}, and run this command again. Until then, other folders and the backup may keep older settings`,
    );
  }

  /** Its state, and the explanation for the case that it does not serve. */
  async #status(): Promise<{ state: MemberState; wait: string }> {
    if (!this.#hasAdminServer) {
      return {
        state: await stateAtClientPort(this.#connection()),
        wait: `It does not serve yet. ${logAdvice}`,
      };
    }
    const cluster = await answerOf(this.#admin().get('/cluster', Cluster));
    if (cluster instanceof AdminError) return { state: 'unreachable', wait: cluster.message };
    return {
      state: cluster.members.find(({ self }) => self)?.state ?? 'looking',
      wait: cluster.health.wait?.text ?? cluster.explanation,
    };
  }

  async #useRecord<T>(
    action: (record: EnsembleRecord) => Promise<T>,
    isOwnOnly: boolean,
  ): Promise<T> {
    const connection = this.#connection();
    const all = connection.server ?? '';
    const server = isOwnOnly ? all.replace(/,.*/, '') : all;
    return EnsembleRecord.use(server, connection.clientOptions(), action);
  }

  #admin(): AdminClient {
    if (this.#ownAdmin !== undefined) return this.#ownAdmin;
    const connection = this.#connection();
    return new AdminClient({ urls: connection.adminUrls(true), tls: connection.tls });
  }
}

/** Returns the reason for a refusal, if `--force` overrides it. */
function obstacleOf({ hasExpired, hasUnusableFiles, obstacle }: StopAdvice) {
  if (hasExpired) return 'expired';
  return hasUnusableFiles ? 'unusable' : obstacle;
}

const lasting = ['onlyMember', 'quorumNeedsIt', 'lastObserver'];
const logAdvice = 'Read its log: journalctl -u meerkat -n 20';
const renewalAdvice = '\nSee docs/guides/maintenance.md#if-the-certificates-have-expired.';
const stopRemedy = 'run systemctl stop meerkat, and then this command again';

function answerOf<T>(request: Promise<T>): Promise<T | AdminError> {
  return request.catch((error: unknown) => {
    if (error instanceof AdminError) return error;
    throw error;
  });
}

/** Asks the server on this machine for `srvr` at its client port, which needs no admin server. */
async function stateAtClientPort(target: Target): Promise<MemberState> {
  const [own] = parseHosts(target.server ?? '') as [HostAndPort];
  const dial = await target.dial();
  return parseSrvr(await askWord(dial(own), 'srvr').catch(() => '')).state;
}
