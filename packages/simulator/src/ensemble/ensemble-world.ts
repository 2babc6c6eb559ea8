/**
 * The members and clients of an ensemble, their network and their clock, with all checkers. A
 * subclass draws the faults at random, or a `ScriptedCluster` takes them from a script.
 */

import type { HostPort } from '@meerkat/client/browser';
import {
  defaultEnsembleConfig,
  formatQuorumConfig,
  listSnapshots,
  parseQuorumConfig,
  type RoleDetail,
  zxidIn,
} from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { type Arrival, demand, type PeerFabricOptions, SeededRandom } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import { AgreedHistory, type KnownTransaction } from '../checkers/agreed-history.ts';
import type { CheckerHost } from '../checkers/checker-host.ts';
import { Configurations } from '../checkers/configurations.ts';
import { DurabilityChecker } from '../checkers/durability-checker.ts';
import { ExpiryChecker, type ServedConnection } from '../checkers/expiry-checker.ts';
import { HeldHandshakes } from '../checkers/held-handshakes.ts';
import { HoldChecker } from '../checkers/hold-checker.ts';
import { IsolationChecker } from '../checkers/isolation-checker.ts';
import { LeadershipChecker } from '../checkers/leadership-checker.ts';
import { MembershipChecker } from '../checkers/membership-checker.ts';
import { ModelHistory } from '../checkers/model-history.ts';
import { checkServing } from '../checkers/promise-checker.ts';
import { ReplacedFiles } from '../checkers/replaced-files.ts';
import type { ReplayReach } from '../checkers/replay-checker.ts';
import { ServiceChecker } from '../checkers/service-checker.ts';
import { SessionChecker } from '../checkers/session-checker.ts';
import type { SkippedCheckers } from '../checkers/skipped-checkers.ts';
import { compareState } from '../checkers/state-comparison.ts';
import { TouchedSessions } from '../checkers/touched-sessions.ts';
import { checkOrdersOf } from '../checkers/tree-orders.ts';
import { type Pledge, WireRules } from '../checkers/wire-rules.ts';
import { SimulatedClient } from '../clients/simulated-client.ts';
import { Deadlines } from '../deadlines/deadlines.ts';
import { checkLinkLoss, isUnreadableLog } from '../deadlines/link-losses.ts';
import { SteadinessChecker } from '../deadlines/steadiness-checker.ts';
import { describeReason } from '../members/describe-reason.ts';
import {
  clientPort,
  type EnsembleMember,
  type EnsembleMemberEvents,
} from '../members/ensemble-member.ts';
import { type EnsembleSettings, membersText } from '../members/ensemble-settings.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { MemberWorld } from '../members/member-world.ts';
import { plainGzip } from '../members/plain-gzip.ts';
import { patientLimitsOf } from '../members/rare-settings.ts';
import { isKnownToAll, isLastKeeperForObserver } from './data-files.ts';
import { LostConnections } from './lost-connections.ts';
import { RecoveryChecker } from './recovery-checker.ts';

/** An event of a member that faults can be aimed at. */
export type Moment = Pledge | 'role begun' | 'role ended' | 'adopted snapshot' | 'small file';

/** How a script uses a world. */
export interface WorldScript {
  /** False if the clients may send any bytes, which the model cannot follow. */
  readonly hasModel: boolean;
  readonly skipped: SkippedCheckers;
  /** Returns the receiver of a member's events, given that of the checkers. */
  eventsOf(checkers: EnsembleMemberEvents): EnsembleMemberEvents;
}

export class EnsembleWorld extends MemberWorld implements CheckerHost {
  readonly members: readonly EnsembleMember[];
  readonly clients: readonly SimulatedClient[];
  readonly history: ModelHistory;
  readonly agreed: AgreedHistory;
  readonly configurations: Configurations;
  readonly counts = { replies: 0, writes: 0, events: 0, readOnlyReplies: 0 };
  acknowledgedZxid = 0;
  readZxid = 0;
  readonly hasVoterWithoutKeeper: boolean;
  readonly leadership: LeadershipChecker;
  readonly sessions: SessionChecker;
  readonly expiries: ExpiryChecker = new ExpiryChecker();
  readonly deadlines: Deadlines;
  readonly steadiness: SteadinessChecker;
  /** Called in the middle of the member's work, so it must not end the member itself. */
  onMoment: (member: EnsembleMember, moment: Moment) => void = () => {};
  readonly #script: WorldScript;
  readonly #wire: WireRules;
  readonly #heard: TouchedSessions;
  readonly #random: SeededRandom;
  /**
   * Transactions from the damaged disk of a starting member. The member may still refuse the disk
   * after reading all of it.
   */
  #shown: { zxid: number; bytes: Uint8Array; before: number }[] = [];
  /** Likewise for running members, until the end of the event. */
  #reread: { member: EnsembleMember; zxid: number; bytes: Uint8Array; before: number }[] = [];
  /** The zxid at which each member has last changed its role. */
  readonly #roleZxids = new Map<EnsembleMember, number>();
  /** The connections whose member has had no lease, because of a member that runs ZooKeeper. */
  readonly #unleased = new WeakSet<ServedConnection>();
  readonly #lostConnections = new LostConnections(this);
  readonly #membership: MembershipChecker;
  readonly #isolation: IsolationChecker;
  readonly #holds: HoldChecker;
  readonly #handshakes: HeldHandshakes;
  readonly #service: ServiceChecker;
  readonly #durability: DurabilityChecker;
  readonly #recovery: RecoveryChecker;
  #exhaustedEpochs = 0;

  /** @param random draws latencies and the state of disks after a crash */
  constructor(
    settings: EnsembleSettings,
    random: SeededRandom,
    network: Partial<PeerFabricOptions> = {},
    script: WorldScript = { hasModel: true, skipped: {}, eventsOf: (checkers) => checkers },
  ) {
    super(settings, random, network);
    this.#random = random;
    this.#script = script;
    const { allowances } = this;
    this.history = new ModelHistory(settings.maxNeverUsedMs, allowances);
    this.history.mayThrottle = settings.areTight;
    const { voters, observers, spares, firstId, tickTimeMs, javaIds = [] } = settings;
    this.history.mayLackKeeper = javaIds.length > 0;
    this.hasVoterWithoutKeeper = spares === 0 && javaIds.some((id) => id < firstId + voters);
    const text = `${membersText(settings)}\nversion=0`;
    this.configurations = new Configurations(text, this.oracle);
    const { configurations, history } = this;
    this.#membership = new MembershipChecker(configurations, history, text, spares > 0);
    this.agreed = new AgreedHistory((transaction) => {
      if (script.hasModel) this.#appendToModel(transaction);
      this.#check('durability', () => this.#durability.onCommitted(transaction.zxid));
    });
    this.steadiness = new SteadinessChecker(tickTimeMs, patientLimitsOf(settings), allowances);
    this.leadership = new LeadershipChecker(this.agreed, configurations, allowances);
    this.members = Array.from({ length: voters + observers + spares }, (_, i) =>
      this.#newMember(firstId + i),
    );
    const { firstEpoch } = settings;
    for (const member of this.members)
      if (javaIds.includes(member.id)) member.java = behaveLikeJava;
    if (firstEpoch > 0 && voters > 1) for (const member of this.members) member.beginIn(firstEpoch);
    this.#recovery = new RecoveryChecker(this.history);
    this.#durability = new DurabilityChecker(this.members, configurations, allowances);
    this.#heard = new TouchedSessions(this.members, tickTimeMs);
    const files = new ReplacedFiles(
      (zxid) => this.leadership.lastBefore(zxid),
      (learner, keptZxid, lastZxid) => this.#checkCut(learner, keptZxid, lastZxid),
      allowances,
    );
    this.#wire = new WireRules(
      this.members,
      configurations,
      files,
      allowances,
      (member, pledge) => {
        this.onMoment(member, pledge);
      },
      (check) => this.#check('snapshots', check),
    );
    this.sessions = new SessionChecker(this.history, this.clock, this.#heard, tickTimeMs);
    this.clients = Array.from({ length: settings.clients }, (_, i) => this.#newClient(i + 1));
    this.deadlines = new Deadlines(this);
    const { syncLimitTicks } = { ...defaultEnsembleConfig, ...settings.rare?.ensemble };
    // `syncLimit`, packets in flight, and the leader's next quorum check.
    const patienceMs = (syncLimitTicks + 4) * tickTimeMs;
    const { members, fabric } = this;
    this.#isolation = new IsolationChecker(members, configurations, fabric, patienceMs);
    this.#handshakes = new HeldHandshakes(members, allowances);
    this.#holds = new HoldChecker(members, this.clients, fabric, tickTimeMs, allowances);
    this.#service = new ServiceChecker(members, configurations, fabric, settings, allowances);
    this.#beginChecks();
  }

  get hasLocalSessions(): boolean {
    return this.settings.localSessions;
  }

  get hasEagerAclCheck(): boolean {
    return this.settings.rare?.ensemble?.eagerAclCheck === true;
  }

  /** The serving leader; the one of the newest epoch if several members claim to lead. */
  get leader(): EnsembleMember | undefined {
    const leaders = this.members.filter(({ role }) => role === 'leading');
    return leaders.sort((a, b) => b.epoch - a.epoch)[0];
  }

  /** How often a leader has resigned because its epoch had no zxids left. */
  get exhaustedEpochs(): number {
    return this.#exhaustedEpochs;
  }

  proposedZxid(): number {
    const alone = this.members[0]?.replica;
    if (alone?.member === null) return Math.max(this.agreed.lastZxid, alone.log?.lastZxid ?? 0);
    const all = this.members.map(({ replica }) => replica?.member?.context.recent);
    const proposed = all.map((recent) => (recent?.outstandingCount ? recent.newestZxid : 0));
    return Math.max(this.agreed.lastZxid, ...proposed);
  }

  isBehindFollower(host: string): boolean {
    const member = this.members.find((each) => each.host === host);
    const masterId = member?.replica?.member?.learnerMasterId ?? null;
    return (
      masterId !== null &&
      this.members.some(({ id, role }) => id === masterId && role !== 'leading')
    );
  }

  replayReach(host: string): ReplayReach | undefined {
    const member = this.members.find((each) => each.host === host);
    if (member?.isServing !== true) return undefined;
    const fromZxid = this.#roleZxids.get(member) ?? Infinity;
    const hasTightLimits = this.settings.areTight;
    return { appliedZxid: member.lastProcessedZxid, fromZxid, hasTightLimits };
  }

  hasLinearizableReads(host: string): boolean {
    const { config } = this.members.find((each) => each.host === host) ?? {};
    return config?.ensemble?.linearizableReads === true;
  }

  onSynced(connection: string, sentMs: number): void {
    this.#wire.syncs.onAnswered(connection, sentMs);
  }

  onAnswered(connection: ServedConnection, sentMs: number): void {
    this.expiries.onAnswered(connection, sentMs, () => {
      return this.#unleased.has(connection) && this.allowances.allow('no-lease-beside-zookeeper');
    });
  }

  /** Starts a member that is down. */
  start(member: EnsembleMember): void {
    this.logEvent(`${member.id} starts, life ${member.lives + 1}`);
    this.catchCrash(() => {
      this.#shown = [];
      if (!member.start()) return;
      const isTrusted = this.#shown.at(-1)?.zxid === member.lastProcessedZxid;
      for (const { zxid, bytes, before } of isTrusted ? this.#shown : [])
        this.#saw(member, zxid, bytes, before);
      this.#check('history', () => this.leadership.onRecovered(member));
      if (member.isServing) checkOrdersOf(member);
      // A standalone server serves the recovered state, which is durable only now.
      if (member.isServing) this.#serves(member, member.lastProcessedZxid);
    });
  }

  /** Crashes a member and damages its disk in a way that may lose acknowledged data. */
  loseDisk(member: EnsembleMember, damage: (member: EnsembleMember) => void): boolean {
    if (!this.mayLoseDisk(member)) return false;
    this.damageDisk(member, damage);
    return true;
  }

  /** Does the same, whatever the other disks have. */
  damageDisk(member: EnsembleMember, damage: (member: EnsembleMember) => void): void {
    if (member.isUp) {
      this.logEvent(`${member.id} crashes with disk damage`);
      member.crash('power');
    }
    this.markDamaged(member);
    damage(member);
    this.onDown(member);
  }

  /** Tells the checkers that a member's files may lack its data, until it next takes a role. */
  markDamaged(member: EnsembleMember): void {
    member.isDamaged = true;
    member.hasDamagedFiles = true;
    this.leadership.onDiskLost(member);
  }

  /**
   * Whether all data survives the loss of a member's disk. That takes a quorum of undamaged voters
   * in every configuration that may be active soon.
   */
  mayLoseDisk(member: EnsembleMember): boolean {
    const { configurations } = this;
    // Among voters that know of no history, an empty disk founds one.
    if (this.settings.dbAutocreate && !isKnownToAll(member, this)) return false;
    if (isLastKeeperForObserver(member, this)) return false;
    const damaged = this.members.filter((each) => {
      const isMissing = each.isDamaged || each.isEmpty || configurations.isObserver(each.id);
      return isMissing && each !== member;
    });
    const ids = [member, ...damaged].map(({ id }) => id);
    return configurations.possible.every((voters) => {
      // A list may have a voter that never runs.
      const absent = [...voters.ids].filter((id) => !this.members.some((each) => each.id === id));
      return !voters.has(member.id) || voters.canMiss([...ids, ...absent]);
    });
  }

  /** See `OracleHost`. */
  checkDurability(): void {
    this.#durability.onCommitted(this.agreed.lastZxid);
  }

  /** Gives a member an empty disk. The member is down, and its data is not needed. */
  replaceDisk(member: EnsembleMember): void {
    this.logEvent(`${member.id} gets an empty disk`);
    this.leadership.onDiskLost(member);
    member.wipe();
    member.isDamaged = false;
    member.isEmpty = true;
  }

  /** Gives a member that is down these `server.N` lines. The checkers count its quorums by them. */
  giveLines(member: EnsembleMember, text: string): void {
    const { config } = member;
    const members = parseQuorumConfig(text);
    member.otherList = this.configurations.otherListOf(formatQuorumConfig(members));
    member.members = members;
    member.config = { ...config, ensemble: config.ensemble && { ...config.ensemble, members } };
  }

  /** Stops a member gracefully. */
  stop(member: EnsembleMember): void {
    this.logEvent(`${member.id} is told to stop`);
    this.catchCrash(() => {
      member.stop(() => {
        this.logEvent(`${member.id} has stopped`);
        this.onDown(member);
      });
    });
  }

  /** Advances the clock. */
  runFor(ms: number): void {
    let isOver = false;
    this.clock.after(ms, () => {
      isOver = true;
    });
    while (!isOver) this.step();
  }

  /**
   * Advances the clock until a condition is true.
   * @throws Violation of `rule` after `withinMs`
   */
  runUntil(isSo: () => boolean, withinMs: number, rule: string, detail: () => string): number {
    const beganMs = this.nowMs();
    while (!isSo()) {
      this.runFor(10);
      const afterMs = this.nowMs() - beganMs;
      demand(afterMs < withinMs, rule, () => `after ${afterMs} ms ${detail()}`);
    }
    return this.nowMs() - beganMs;
  }

  /**
   * Checks that all members have the same, complete state. Call it when all are up and idle.
   * @throws Violation when they do not
   */
  checkEnd(): void {
    for (const client of this.clients) {
      if (!client.isConnected || client.connection === null) continue;
      demand(client.underWay === 0, 'everything is answered', () => `${client.name} waits`);
      client.connection.checkAllEvents();
      checkWatchesOf(client, this.allowances);
    }
    for (const member of this.members) {
      if (!this.configurations.has(member.id)) {
        if (member.isServing) compareState(member, this.history);
        continue;
      }
      const last = this.leadership.lastBefore(member.historyZxid);
      demand(last === this.agreed.lastZxid, 'all members have the same history', () => {
        return `${member.id} is at ${formatZxid(member.historyZxid)}, not ${formatZxid(this.agreed.lastZxid)}`;
      });
      compareState(member, this.history);
    }
    this.sessions.checkEnd();
  }

  /** Roles and zxids of all members, for messages. */
  describeMembers(): string {
    return this.members
      .map(({ id, role, lastProcessedZxid }) => `${id} ${role} at ${formatZxid(lastProcessedZxid)}`)
      .join(', ');
  }

  #beginChecks(): void {
    this.#check('promises', () => this.#wire.watch(this.fabric));
    this.fabric.onArrived = (arrival) => this.#arrived(arrival);
    // A member that reaches its leader only for a moment is not cut off continuously.
    this.fabric.onFreed = () => this.#checkIsolation();
    this.#observe();
  }

  /** Runs a checker, unless the script skips it. */
  #check(name: keyof SkippedCheckers, check: () => void): void {
    if (this.#script.skipped[name] === undefined) check();
  }

  #checkIsolation(): void {
    this.#check('isolation', () => this.#isolation.check(this.nowMs()));
  }

  #checkDistrust({ id, isDamaged }: EnsembleMember, why: string): void {
    this.#check('trust', () => {
      demand(isDamaged, 'a disk that lost nothing is trusted', () => `${id} ${why}`);
    });
  }

  /** A committed transaction that a learner cuts, or does not get back, must stay on a quorum. */
  #checkCut(learner: EnsembleMember, keptZxid: number, lastZxid: number): void {
    const zxid = Math.min(learner.isDamaged ? Infinity : lastZxid, this.agreed.lastKeptZxid);
    if (zxid <= Math.max(0, keptZxid) || !this.agreed.has(zxid)) return;
    this.#check('durability', () => this.#durability.onCommitted(zxid, learner));
  }

  #appendToModel(transaction: KnownTransaction): void {
    this.history.append(transaction);
    const inForce = this.#membership.onCommitted(this.nowMs());
    if (inForce !== null) this.logEvent(`committed: ${inForce.replaceAll('\n', ', ')}`);
    this.sessions.onCommitted(this.history.last);
    this.expiries.onCommitted(this.history.last, this.nowMs());
    this.#holds.onCommitted(this.history.last);
    this.deadlines.onCommitted(this.history.last);
  }

  #newMember(id: number): EnsembleMember {
    const events: EnsembleMemberEvents = {
      onApplied: (member, bytes, start, end, before) =>
        this.#applied(member, bytes.subarray(start, end), before),
      onRole: (member, role, detail) => this.#roleChanged(member, role, detail),
      onSessionExpired: (member, session) => {
        this.logEvent(`${member.id} lets ${session} expire`);
        this.sessions.onExpired(member, session);
        this.expiries.onExpired(session, member.epoch, this.nowMs());
        this.#holds.onExpired(member, session, this.nowMs());
      },
      onSnapshotWritten: (member, elapsedMs) => {
        if (this.#script.hasModel)
          this.#recovery.onSnapshotWritten(member, this.nowMs() - elapsedMs);
        if (!member.isServing) this.onMoment(member, 'adopted snapshot');
      },
      onSmallFile: (member) => this.onMoment(member, 'small file'),
      onDistrusted: (member, why) => {
        const isCut = !member.isDamaged && isUncuttable(member, why, this.history);
        if (!isCut || !this.allowances.allow('trunc-into-snapshot'))
          this.#checkDistrust(member, why);
        this.#wire.files.onDistrusted(member);
        this.#reread = this.#reread.filter((each) => each.member !== member);
      },
      onMembersChanged: (member, text) => this.#membership.onTold(member, text),
      onLinkLost: ({ id, role, isDamaged, hasDamagedFiles, replica }, why, peer) => {
        if (hasDamagedFiles && isUnreadableLog(why)) return;
        const mayJoinForked = isDamaged && this.members.some(({ isJava }) => isJava);
        this.#check('links', () => checkLinkLoss(`${id}: ${why}`, mayJoinForked, this.allowances));
        // A burst of writes can exceed a small `observerMaster.sizeLimit` without any fault.
        const isLimited = this.settings.rare?.ensemble?.observerMasterBytesMax !== undefined;
        if (isLimited && role === 'following' && why.includes('reads too slowly'))
          this.steadiness.expectLosses('small-observer-master-limit', this.nowMs());
        const mayAwaitPasswords = (): boolean =>
          replica?.state.passwords.state.isChanging === true &&
          this.members.some((each) => each.id === peer && each.runsJava) &&
          this.allowances.allow('new-session-password');
        if (this.configurations.has(id))
          this.steadiness.onLost(`${id}: ${why}`, this.nowMs(), mayAwaitPasswords);
      },
      onNotice: (member, text) => this.logEvent(`${member.id}: ${text}`),
      onEnded: (member, why, isDataLost) => this.#endedItself(member, why, isDataLost),
    };
    const seed = this.#random.below(2 ** 32);
    return this.createMember(id, seed, this.#script.eventsOf(events), { gzip: plainGzip });
  }

  #newClient(number: number): SimulatedClient {
    const { clock, fabric } = this;
    const random = new SeededRandom(this.#random.below(2 ** 32));
    const servers = this.members.map(({ host }) => `${host}:${clientPort}`).join();
    // Clients are told when a member has moved.
    const locate = ({ host, port }: HostPort): HostPort => {
      return { host, port: this.members.find((each) => each.host === host)?.clientPort ?? port };
    };
    const onConnectionLost = this.#lostConnections.onLost;
    const ports = { clock, fabric, random, servers, locate };
    return new SimulatedClient(number, { ...ports, checkers: this, onConnectionLost });
  }

  #arrived(arrival: Arrival): void {
    const client = this.clients.find(({ host }) => host === arrival.from);
    const connection = client?.connection ?? null;
    const isServed = connection !== null && connection.stream === arrival.stream;
    if (isServed) this.expiries.onHeard(connection, this.nowMs());
    if (isServed) this.#lostConnections.onArrived(connection, arrival.to);
    if (isServed && this.#dependsOnJava(arrival.to)) this.#unleased.add(connection);
    const record = isServed && arrival.sentMs >= connection.establishedMs ? client?.record : null;
    this.#heard.arrived(arrival, this.nowMs(), record ?? null);
    const heard = client?.recordOf(arrival.stream);
    if (heard === undefined) return;
    const isServing = this.members.some((each) => each.host === arrival.to && each.isServing);
    if (isServing) heard.moves.arrived(arrival.stream);
    if (record !== heard) this.#handshakes.onArrived(arrival, heard, isServing);
    this.deadlines.onHeard(heard, this.nowMs());
  }

  /** Whether a member, its leader or its master runs ZooKeeper. */
  #dependsOnJava(host: string): boolean {
    const member = this.members.find((each) => each.host === host);
    const role = member?.replica?.member;
    const ids = [member?.id, role?.leaderId, role?.learnerMasterId];
    return this.members.some(({ id, isJava }) => isJava && ids.includes(id));
  }

  #observe(): void {
    this.#checkIsolation();
    this.#holds.observe(this.nowMs());
    this.#handshakes.check(this.nowMs());
    this.deadlines.check(this.nowMs());
    this.#recovery.check();
    this.#check('service', () => this.#service.check(this.nowMs()));
    this.clock.after(this.tickTimeMs / 2, () => this.#observe());
  }

  #applied(member: EnsembleMember, bytes: Uint8Array, before: number): void {
    const zxid = zxidIn(bytes, 0);
    this.#recovery.onApplied(member, this.nowMs());
    // A repeated transaction: a fuzzy snapshot had it already.
    if (zxid <= before || member.hasOwnWrites) return;
    if (member.isDamaged && member.isStarting) {
      this.#shown.push({ zxid, bytes: bytes.slice(), before });
      return;
    }
    if (member.isDamaged && !member.isServing) {
      // It may be reading its files again, after a TRUNC or a SNAP that has failed.
      if (this.#reread.length === 0) this.clock.after(0, () => this.#seeReread());
      this.#reread.push({ member, zxid, bytes: bytes.slice(), before });
      return;
    }
    const stood = member.role === 'leading' ? member.historyZxid : before;
    this.#saw(member, zxid, bytes, stood);
    if (!member.isServing || member.isStarting) return;
    this.#serves(member, zxid);
    // Any client of that member may see it from now on, by a read or an event.
    this.readZxid = Math.max(this.readZxid, zxid);
  }

  #seeReread(): void {
    for (const { member, zxid, bytes, before } of this.#reread.splice(0))
      this.#saw(member, zxid, bytes, before);
  }

  #serves(member: EnsembleMember, zxid: number): void {
    this.#check('history', () => this.agreed.served(`member ${member.id}`, zxid));
    this.#membership.onServing(member);
    // Members put a configuration in force before or after they apply its transaction, but in the
    // same turn.
    if (this.#membership.isChange(zxid)) {
      this.clock.after(0, () => this.#membership.checkInForce(member, zxid));
    }
  }

  #saw(member: EnsembleMember, zxid: number, bytes: Uint8Array, before: number): void {
    const last = this.leadership.lastBefore(before);
    this.#check('history', () => this.agreed.seen(`member ${member.id}`, zxid, bytes, last));
  }

  #roleChanged(member: EnsembleMember, role: string, detail: RoleDetail): void {
    this.#seeReread();
    this.#roleZxids.set(member, member.lastProcessedZxid);
    const at = formatZxid(member.lastProcessedZxid);
    this.logEvent(
      `${member.id} is ${role} in epoch ${detail.epoch} at ${at}, leader ${detail.leader}, ${detail.sync} ${describeReason(detail.reason)}`,
    );
    if (role === 'looking' && detail.reason?.code === 'zxidsExhausted') {
      this.#exhaustedEpochs++;
      this.#service.begin(this.nowMs());
    }
    if (role === 'leading') this.configurations.onLeading(detail.epoch, member.otherList);
    if (role !== 'looking') {
      const voters = member.otherList?.ids ?? this.configurations.voters;
      const last = this.leadership.lastBefore(member.historyZxid);
      if (last !== -1)
        this.#check('history', () => this.agreed.served(`member ${member.id}`, last));
      checkOrdersOf(member);
      this.#check('promises', () => checkServing(member, this.allowances));
      this.#membership.onServing(member, role === 'leading' ? detail.epoch : 0);
      this.#check('voters', () => {
        if (role !== 'leading') return;
        this.leadership.checkVote(member, voters);
        this.leadership.checkList(member, this.members);
      });
      for (const { record, stream } of this.#handshakes.onServing(member)) {
        record.moves.arrived(stream);
        this.deadlines.onHeard(record, this.nowMs());
      }
      member.isDamaged = false;
      member.hasOwnWrites = false;
      member.isEmpty = false;
      member.isGivenMembers = false;
    }
    this.#check('history', () => this.leadership.onRole(member, member.role, detail));
    this.onMoment(member, role === 'looking' ? 'role ended' : 'role begun');
  }

  #endedItself(member: EnsembleMember, why: string, isDataLost: boolean): void {
    this.logEvent(`${member.id} stops itself: ${why}`);
    if (!isDataLost) {
      this.crash(member, 'kill');
      return;
    }
    this.#checkDistrust(member, why);
    // An operator reads the message and gives the member an empty disk.
    member.crash('kill');
    member.wipe();
    this.onDown(member);
  }
}

/**
 * Whether a TRUNC leads into a snapshot of transactions that were never committed. A leader sends
 * one before it has a quorum, without the logs before it, so only another snapshot helps.
 */
function isUncuttable(member: EnsembleMember, why: string, history: ModelHistory): boolean {
  const isUncommitted = ({ zxid }: { zxid: number }) =>
    zxid % 2 ** 32 !== 0 && history.of(zxid) === undefined;
  return (
    why.startsWith('Cannot cut the log') &&
    listSnapshots(member.disk, member.snapshotDirectory).some(isUncommitted)
  );
}

/** Checks that the server has every watch that the client has registered. */
function checkWatchesOf(
  { session, connection, name }: SimulatedClient,
  allowances: Allowances,
): void {
  if (session === null || connection === null) return;
  for (const lists of session.watches.registry.batches(1e9)) {
    for (const [list, kind] of [
      ['data', 'data'],
      ['exist', 'data'],
      ['child', 'child'],
      ['persistent', 'persistent'],
      ['persistentRecursive', 'recursive'],
    ] as const) {
      for (const path of lists[list]) {
        if (connection.watches.isSet(kind, path)) continue;
        const isAllowed = connection.watches.withheld > 0 && allowances.allow('withheld-event');
        demand(isAllowed, 'no watch is lost', () => {
          return `${name} believes that ${path} is watched (${list}), and the server does not`;
        });
      }
    }
  }
}
