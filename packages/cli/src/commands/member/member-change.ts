/**
 * Changes the members of a running ensemble and of its folder. A new member takes these steps:
 *
 * 1. The manifest gets it as `joining`, and its directory is written.
 * 2. A reconfiguration adds it as an observer, so that the members admit its certificate.
 * 3. The operator sets its machine up, and it catches up.
 * 4. One reconfiguration gives it its vote, and removes the member that it replaces.
 * 5. All files get the new list, and the manifest has it as `joined`.
 * 6. A rule blocks the keys of the member that has left.
 *
 * Each step first looks whether it is done, so the same command continues after an interruption. A
 * dry run makes the checks up to the first step that is not done.
 */

import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { counted } from '@meerkat/api/text';
import { ZooKeeperError } from '@meerkat/client';
import { isVoter, parseMember, type QuorumConfig, votersOf } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import type { Change } from '../../base/change.ts';
import { memberChangeLimits } from '../../base/limits.ts';
import { poll } from '../../base/poll.ts';
import {
  addressAdvice,
  adoptedRemovalAdvice,
  setUpAdvice,
  tierAdvice,
} from '../../folder/advice.ts';
import { memberWriter, newMembers, setMembers } from '../../folder/change-ensemble.ts';
import type { InitFolder } from '../../folder/init-folder.ts';
import {
  hasPorts,
  isSameHost,
  keysNameOf,
  type Member,
  parseMembers,
  withNewKeys,
} from '../../folder/manifest.ts';
import { memberLine } from '../../folder/member-files.ts';
import { keysIn, requireOtherIdentity } from '../../folder/removed-members.ts';
import { completionOf, type LineChange, requestOf, withAddressesLike } from './client-addresses.ts';
import {
  checkAddress,
  checkManifest,
  checkModel,
  checkQuorum,
  checkRemoval,
  type Resolver,
} from './refusals.ts';
import type { RunningEnsemble } from './running-ensemble.ts';

/** Everything that a change works with. */
export interface ChangeContext {
  /** The lifetime of new certificates. */
  readonly days: number;
  /** The time for the operator to set a machine up, and for its member to catch up. */
  readonly waitMs: number;
  readonly folder: InitFolder;
  readonly ensemble: RunningEnsemble;
  readonly resolve: Resolver;
  readonly change: Change;
}

/** The id of a member, its host, or the first label of that as in `meerkat status`. */
export type MemberName = number | string;

/** The configuration of the ensemble, and the members of the manifest in the roles that it has. */
interface State {
  readonly config: QuorumConfig;
  readonly members: readonly Member[];
}

/** The commands of `meerkat member`. They throw errors whose messages are complete. */
export class MemberChange {
  readonly #context: ChangeContext;

  constructor(context: ChangeContext) {
    this.#context = context;
  }

  /** @param host as for `parseMembers` */
  async add(host: string, isObserver: boolean): Promise<void> {
    await this.#context.ensemble.updateFolder();
    const state = await this.#read();
    const known = findMember(state.members, host);
    if (known?.stage === 'joined' && (known.isObserver ?? false) === isObserver) {
      await this.#completeLines();
      return this.#finish(known);
    }
    await this.#join(state, host, isObserver);
  }

  /** @param isForced whether `checkRemoval` is left out */
  async remove(member: MemberName, isForced = false): Promise<void> {
    const id = await this.#idOf(member, 'remove');
    const state = await this.#read(id);
    if (!state.config.members.has(id) && !state.members.some((each) => each.id === id)) {
      return this.#context.change.print(`${await this.#nameOf(id)} was already removed.`);
    }
    requireMajorities(state.config);
    this.#requireOtherIdentity(state, id);
    await this.#reconfigure(async (config) => {
      if (!config.members.has(id)) return null;
      if (isVoter(config, id)) await this.#requireQuorum(config, undefined, id);
      if (!isForced) checkRemoval(id, config, state.members, await this.#serving(config));
      return { leaving: id };
    }, id);
    await this.#finish(undefined, id);
  }

  /** @param host that of the new machine, if it has another name */
  async replace(member: MemberName, host?: string): Promise<void> {
    const id = await this.#idOf(member, 'replace');
    const state = await this.#read(id);
    const { config, members } = state;
    const old = members.find((each) => each.id === id);
    this.#requireOtherIdentity(state, id);
    const successor = host === undefined ? old : findMember(members, host);
    if (!config.members.has(id)) {
      // The manifest has the old member until the last step.
      const isSwapped = successor?.stage === 'joined' || (successor?.stage && old !== undefined);
      if (isSwapped && config.members.has(successor.id)) return this.#finish(successor, id);
      throw new Error(
        `Cannot replace member ${id}: it is not in the ensemble. Use \`meerkat member add\``,
      );
    }
    if (old !== undefined && successor === old) return this.#renew(state, old);
    if (host !== undefined) return this.#join(state, host, !isVoter(config, id), id);
    throw new Error(`Cannot replace member ${id}: ensemble.json lacks it. Name a new host`);
  }

  async #join(state: State, host: string, isObserver: boolean, leaving?: number): Promise<void> {
    const { folder, ensemble, change } = this.#context;
    const { print } = change;
    requireMajorities(state.config);
    const known = findMember(state.members, host);
    const added = known?.stage === 'joining' ? known : await this.#newMember(state, host, known);
    const { id } = added;
    const model = state.members.find((each) => each.id === folder.modelId(state)) ?? added;
    const member = state.config.members.has(id)
      ? added
      : withAddressesLike(model, state.config, added);
    const serving = await ensemble.serving(state.config);
    if (!isObserver) checkQuorum(state.config, serving, { promoted: id, leaving });
    await this.#writeDirectory(
      member,
      added === known
        ? state.members.with(state.members.indexOf(known), member)
        : [...state.members, member],
    );
    if (change.isDryRun) {
      const role = isObserver ? 'an observer' : 'a voter';
      const place = leaving === undefined ? '' : `, in place of member ${leaving}`;
      change.mark();
      return print(
        `Would wait for the set-up of ${member.host}, and make it member ${id}, ${role}${place}.`,
      );
    }
    await this.#reconfigure(
      async ({ members }) =>
        members.has(id) ? null : { joining: [parseMember(id, memberLine(member))] },
      leaving,
    );
    print(`Member ${id} (${member.host}) is in the ensemble as an observer.`);
    print(`${folder.member(id)}: ${setUpAdvice(member)}`);
    await this.#untilCaughtUp(id);
    await this.#reconfigure(async (config) => {
      const line = config.members.get(id);
      if (line === undefined) throw new Error(`Cannot add member ${id}: it has been removed`);
      const isPromoted = !isObserver && !isVoter(config, id);
      const isLeaving = leaving !== undefined && config.members.has(leaving);
      if (isPromoted) await this.#requireQuorum(config, id, leaving);
      if (!isPromoted && !isLeaving) return null;
      return { joining: isPromoted ? [{ ...line, type: 'participant' }] : [], leaving };
    }, leaving);
    await this.#finish(member, leaving);
  }

  /** @param twin the member that has this host already */
  async #newMember({ members }: State, host: string, twin?: Member): Promise<Member> {
    const { folder, resolve } = this.#context;
    // `checkAddress` refuses a twin, with a better remedy than other ports.
    const others = twin === undefined ? members : [];
    const layout = { ...(await folder.readManifest()), members };
    const [member] = newMembers(folder, layout, host, 'the host', others) as [Member];
    checkModel(folder.member(folder.modelId(layout)));
    await checkAddress(member, hasPorts(host), members, resolve);
    return { ...member, isObserver: true, stage: 'joining' };
  }

  /**
   * Waits for a new disk or machine at the same address. That needs no reconfiguration, because a
   * voter that has lost its data has no vote until the leader has synchronised it.
   */
  async #renew({ config, members }: State, member: Member): Promise<void> {
    const { folder, ensemble, resolve, change } = this.#context;
    const { print } = change;
    const { id } = member;
    await checkAddress(member, true, [], resolve);
    if ((await ensemble.serving(config)).has(id)) {
      await this.#writeDirectory(member, withoutWait(members, id));
      return print(
        `Member ${id} serves. To replace its disk or machine, first run on ${member.host}: systemctl stop meerkat`,
      );
    }
    await this.#replaceKeys(member, members);
    if (change.isDryRun) return print(`Would wait for the set-up of ${member.host}.`);
    await ensemble.updateFolder();
    print(`${folder.member(id)}: ${setUpAdvice(member)}`);
    await this.#untilCaughtUp(id);
    // Other commands may have changed the folder meanwhile.
    await ensemble.updateFolder();
    await this.#writeLists(withoutWait((await folder.readManifest()).members, id));
    print(`Member ${id} has caught up, and serves on ${member.host}.`);
    if (member.adopted) print(adoptedRemovalAdvice);
  }

  /**
   * Gives a member new keys, so that those of its old machine can be blocked. A run that continues
   * an interrupted one keeps them, because the operator may have copied them already.
   */
  async #replaceKeys(member: Member, members: readonly Member[]): Promise<void> {
    const { folder, days, change } = this.#context;
    const waitedMs = Date.now() - (member.awaitedSinceMs ?? 0);
    if (member.adopted || waitedMs < memberChangeLimits.continuedReplacementMsMax)
      return this.#writeDirectory(member, members);
    const manifest = await folder.readManifest();
    // Fails without the authorities, before anything has changed.
    await memberWriter(folder, manifest, days);
    const [renewed] = withNewKeys([{ ...member, awaitedSinceMs: Date.now() }]) as [Member];
    const all = members.with(members.indexOf(member), renewed);
    const replacedKeys = [...(manifest.replacedKeys ?? []), keysNameOf(member)];
    await change.step(`block the present keys of member ${member.id}`, () =>
      folder.updateManifest({ members: all, replacedKeys }),
    );
    await this.#writeDirectory(renewed, all);
  }

  #requireOtherIdentity({ members }: State, leaving: number): void {
    const member = members.find(({ id }) => id === leaving);
    if (member && !member.adopted) requireOtherIdentity(this.#context.folder, keysNameOf(member));
  }

  /**
   * Brings the lists up to date, and issues certificates if the directory lacks the member's keys.
   */
  async #writeDirectory(member: Member, members: readonly Member[]): Promise<void> {
    const { folder, days, change } = this.#context;
    const manifest = await folder.readManifest();
    const keys = keysIn(folder.member(member.id, 'tools.pem'));
    const hasKeys = member.keysTag === undefined ? keys !== null : keys === keysNameOf(member);
    const isComplete = folder.hasMember(member.id) && hasKeys;
    const write = isComplete ? null : await memberWriter(folder, manifest, days);
    // First the manifest, so that the next run finds the id of an incomplete directory.
    await this.#writeLists(members);
    if (write !== null)
      await change.step(`write ${folder.member(member.id)}`, () => write(member, members));
  }

  /** Writes the members into all files, which also completes an interrupted run. */
  async #writeLists(members: readonly Member[]): Promise<void> {
    const { folder, ensemble, change } = this.#context;
    const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value));
    if (!isDeepStrictEqual(plain(members), plain((await folder.readManifest()).members)))
      change.mark();
    if (change.isDryRun) return;
    await setMembers(folder, members);
    await ensemble.publishFolder();
  }

  /** Writes all files after the last reconfiguration. */
  async #finish(joined?: Member, leaving?: number): Promise<void> {
    const { ensemble, change } = this.#context;
    const { print } = change;
    if (!change.isDryRun) await ensemble.updateFolder();
    const state = await this.#read();
    const members = state.members
      .filter(({ id }) => id !== leaving)
      .map((each): Member => (each.id === joined?.id ? { ...each, stage: 'joined' } : each));
    await this.#writeLists(members);
    if (joined !== undefined) {
      const role = isVoter(state.config, joined.id) ? 'a voter' : 'an observer';
      print(`Member ${joined.id} (${joined.host}) is ${role}.`);
    }
    if (change.isDryRun) {
      if (leaving !== undefined) print(removalPreview(state.config, state.members, leaving));
      return;
    }
    if (leaving !== undefined) {
      await ensemble.updateFolder();
      print(
        `${await this.#nameOf(leaving)} is removed. On its machine, run: systemctl disable --now meerkat`,
      );
      if (members[0]?.adopted) print(adoptedRemovalAdvice);
    }
    if (change.hasChange)
      for (const line of [addressAdvice(members), ...tierAdvice(members)]) print(line);
  }

  /** Reads both lists. A member that the ensemble lacks is taken for one that has yet to join. */
  async #read(leaving?: number): Promise<State> {
    const config = await this.#context.ensemble.config();
    const manifest = await this.#context.folder.readManifest();
    checkManifest(manifest.members, config, leaving);
    const members = manifest.members.map((member): Member => {
      if (!config.members.has(member.id)) return { ...member, isObserver: true, stage: 'joining' };
      if (!isVoter(config, member.id)) return { ...member, isObserver: true };
      return { ...member, isObserver: undefined, stage: member.stage && 'joined' };
    });
    return { config, members };
  }

  /**
   * Updates the folder, and finds a member in it. A removed one counts if no other has the name, so
   * that a command can be repeated.
   */
  async #idOf(name: MemberName, action: string): Promise<number> {
    const { folder, ensemble } = this.#context;
    await ensemble.updateFolder();
    const { members, former = [] } = await folder.readManifest();
    const isNamed = ({ id, host }: Pick<Member, 'id' | 'host'>): boolean =>
      typeof name === 'number'
        ? id === name
        : isSameHost(host, name) || (!isIP(host) && host.startsWith(`${name.toLowerCase()}.`));
    const [first, second] = members.filter(isNamed);
    const found = second === undefined ? (first ?? former.findLast(isNamed))?.id : undefined;
    if (found !== undefined) return found;
    // Earlier releases have kept only the directory of a removed member.
    const isLeft = typeof name === 'number' && existsSync(folder.member(name));
    if (isLeft || (await ensemble.config()).members.has(name as number)) return name as number;
    const all = members.map(({ id, host }) => `${id} (${host})`).join(', ');
    const given = typeof name === 'number' ? `the id is ${name}` : `the host is ${name}`;
    const expected = second === undefined ? 'expected one of' : 'which several have. Use an id:';
    throw new Error(`Cannot ${action} a member: ${given}, ${expected} ${all}`);
  }

  async #nameOf(id: number): Promise<string> {
    const { former = [] } = await this.#context.folder.readManifest();
    const host = former.find((member) => member.id === id)?.host;
    return `Member ${id}${host === undefined ? '' : ` (${host})`}`;
  }

  async #requireQuorum(config: QuorumConfig, promoted?: number, leaving?: number): Promise<void> {
    checkQuorum(config, await this.#context.ensemble.serving(config), { promoted, leaving });
  }

  async #untilCaughtUp(id: number): Promise<void> {
    const { ensemble, waitMs, change } = this.#context;
    change.print(
      `Waiting until member ${id} has caught up. After Ctrl-C, the same command continues.`,
    );
    const config = await ensemble.config();
    if (await poll(waitMs, async () => (await this.#serving(config)).has(id))) return;
    throw new Error(
      `Member ${id} has not caught up yet. Set its machine up, or read its log there, then run the same command again`,
    );
  }

  /**
   * Sends the reconfiguration that `plan` makes for the present configuration, unless that is null.
   * It fails for any other version, so an attempt with an unknown outcome is never applied twice.
   * Missing client addresses come first, because Curator may know only the member that leaves.
   */
  async #reconfigure(
    plan: (config: QuorumConfig) => Promise<LineChange | null>,
    leaving?: number,
  ): Promise<void> {
    const { ensemble, folder, change } = this.#context;
    let before: ReadonlySet<number> = new Set();
    for (let attempt = 1; ; attempt++) {
      const config = await ensemble.config();
      checkManifest((await folder.readManifest()).members, config, leaving);
      const planned = await plan(config);
      const completion = completionOf(config, folder);
      const lines = completion ?? planned;
      if (lines === null) return this.#settle(config, before);
      change.mark();
      if (change.isDryRun) {
        for (const { id } of completion?.joining ?? [])
          change.print(`Would add the client address to server.${id}.`);
        return;
      }
      before = await this.#serving(config);
      try {
        await ensemble.reconfig(requestOf(config, lines), lines.leaving);
        for (const { id } of completion?.joining ?? [])
          change.print(
            `Added the client address to server.${id}, so that Curator finds that member.`,
          );
      } catch (error) {
        const isPassing = error instanceof ZooKeeperError && passingErrors.includes(error.code);
        if (!isPassing || attempt >= memberChangeLimits.reconfigAttemptsMax) throw error;
        await delay(memberChangeLimits.pollIntervalMs);
      }
    }
  }

  #completeLines(): Promise<void> {
    return this.#reconfigure(async () => null);
  }

  /** A new role or leader takes a moment, in which the next command would count too few voters. */
  async #settle(config: QuorumConfig, before: ReadonlySet<number>): Promise<void> {
    const staying = [...before].filter((id) => config.members.has(id));
    if (staying.length === 0) return;
    await poll(memberChangeLimits.settleMsMax, async () => {
      const serving = await this.#serving(config);
      return staying.every((id) => serving.has(id));
    });
  }

  /** Empty during an election. */
  #serving(config: QuorumConfig): Promise<ReadonlySet<number>> {
    return this.#context.ensemble.serving(config).catch(() => new Set());
  }
}

const passingErrors: readonly number[] = [
  ErrorCode.connectionLoss,
  ErrorCode.sessionExpired,
  ErrorCode.badVersion,
  ErrorCode.reconfigInProgress,
];

/** The member that a host names: with ports, that with the same quorum port; else the last one. */
function findMember(members: readonly Member[], text: string): Member | undefined {
  const [{ host, quorumPort }] = parseMembers(text, [], 1, 'the host') as [Member];
  if (text.includes(',')) throw new Error('Cannot add several members at once. Add one at a time');
  return members.findLast(
    (member) =>
      isSameHost(member.host, host) && (!hasPorts(text) || member.quorumPort === quorumPort),
  );
}

/** Notes that `meerkat member replace` no longer waits for a member. */
function withoutWait(members: readonly Member[], id: number): Member[] {
  return members.map((each) => (each.id === id ? { ...each, awaitedSinceMs: undefined } : each));
}

/** A hierarchical quorum can only be replaced as a whole. */
function requireMajorities({ groups }: QuorumConfig): void {
  if (groups === null) return;
  throw new Error(
    'Cannot change the members: the ensemble has groups and weights. Run `reconfig -members` with the whole list in `meerkat shell`',
  );
}

/** Describes the removal of a member, and the majority that the other voters then need. */
function removalPreview(config: QuorumConfig, members: readonly Member[], leaving: number): string {
  const nameOf = (id: number): string => {
    const host = members.find((member) => member.id === id)?.host;
    return host === undefined ? `${id}` : `${id} (${host})`;
  };
  const voters = [...votersOf(config)].filter((id) => id !== leaving).sort((a, b) => a - b);
  const quorum = Math.floor(voters.length / 2) + 1;
  return [
    `Would remove member ${nameOf(leaving)}.`,
    `That leaves ${counted(voters.length, 'voter')}: ${voters.map(nameOf).join(', ')}.`,
    `A quorum needs ${quorum}, so ${voters.length - quorum || 'none'} may fail${voters.length === 2 ? ', unless they have an oracle' : ''}.`,
  ].join(' ');
}
