import {
  type ClientRefusal,
  Cluster,
  type ClusterCertificate,
  ClusterMember,
  ClusterQuery,
  type ClusterQuota,
  ClusterSettings,
  type Cost,
  isSet,
  LeaderChange,
  MemberStorage,
  noOtherFields,
  PermitBody,
  StepDownBody,
  type StopAdvice,
} from '@meerkat/api';
import {
  certificateFindings,
  clusterLevel,
  findingText,
  handoverRefusal,
  healthText,
  isServing,
  leaderChangeText,
  paragraph,
  stopText,
} from '@meerkat/api/text';
import type { ZooKeeper } from '@meerkat/client';
import type { FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { askMember } from '../../members/ask-member.ts';
import { compareSettings } from '../../members/compare-settings.ts';
import { memberPlaces } from '../../members/member-places.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { SharedRuns } from '../base/shared-runs.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { requireWriter } from '../identity/require-writer.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import { machineFigures } from '../metrics/machine-figures.ts';
import type { SampleFeed } from '../metrics/sample-feed.ts';
import { clusterEvents } from './absences.ts';
import { clusterBackup } from './cluster-backup.ts';
import { clusterCertificates } from './cluster-certificates.ts';
import { clusterHealth } from './cluster-health.ts';
import { clusterLimits, type WideParent } from './cluster-limits.ts';
import { clusterMemory, clusterQuotas } from './cluster-memory.ts';
import { clusterRefusals } from './cluster-refusals.ts';
import { describeMembers } from './describe-members.ts';
import { storageDirectory } from './member-storage.ts';
import { writePermit } from './restart-permits.ts';
import { adviceByState, stopAdvice } from './stop-advice.ts';
import type { Survey, SurveyedMember } from './survey.ts';
import { inTime, Surveyor } from './surveyor.ts';

/** The routes that describe the ensemble. */
export class ClusterRoutes {
  readonly #admin: Admin;
  readonly #feed: SampleFeed;
  readonly #others: OtherMembers;
  readonly #costs: Parts['costs'];
  readonly #asServer: Parts['asServer'];
  readonly #surveyor: Surveyor;
  readonly #settings = new SharedRuns(() => this.#compareSettings());

  constructor(admin: Admin, feed: SampleFeed, others: OtherMembers, { costs, asServer }: Parts) {
    this.#asServer = asServer;
    this.#costs = costs;
    this.#others = others;
    this.#admin = admin;
    this.#feed = feed;
    this.#surveyor = new Surveyor(admin, feed, others);
  }

  /** Adds `/health/safe-to-stop`. */
  addProbe(root: Api): void {
    root.get('/health/safe-to-stop', async (_request, reply) => {
      const { facts } = this.#feed.latest();
      const name =
        memberPlaces(facts).find(({ id }) => id === facts.id)?.name ?? `server.${facts.id}`;
      const stop =
        adviceByState(this.#admin.health.state) ??
        stopAdvice(await this.#surveyor.fresh(), facts.id);
      void reply.code(stop.safe ? 200 : 409);
      return { state: this.#admin.health.state, reason: stopText({ name, stop }, 'en').sentence };
    });
  }

  /** Adds `/cluster` and the routes below it. */
  addApi(api: Api): void {
    const { dataDir, dataLogDir } = this.#admin.settings;
    api.get('/cluster', { schema: schemas.cluster }, async ({ query, visitor }) => {
      const [survey, parent] = await Promise.all([
        isSet(query.fresh) ? this.#surveyor.fresh() : this.#surveyor.recent(),
        this.#largestParent(visitor),
      ]);
      const [certificates, heavy, quotas, refusals] = await Promise.all([
        this.#certificates(survey, visitor),
        this.#heavyClients(survey, visitor),
        this.#quotas(survey, visitor),
        this.#refusals(survey, visitor),
      ]);
      return { ...this.#describe(survey, parent, certificates, quotas, refusals), ...heavy };
    });
    api.get('/cluster/settings', { schema: schemas.settings }, () => this.#settings.current());
    api.get('/cluster/storage', { schema: schemas.storage }, () => ({
      snapshots: storageDirectory(dataDir, 'snapshot'),
      logs: storageDirectory(dataLogDir, 'log'),
    }));
    api.post('/cluster/restart-permit', { schema: schemas.permit }, async ({ visitor, body }) => {
      await this.#admin.main.ask('admitToPermit', visitor);
      return this.#permit(body);
    });
    api.post('/cluster/step-down', { schema: schemas.stepDown }, (request) =>
      this.#stepDown(request, request.body),
    );
  }

  async #permit(body: PermitBody, isRepeated = false): Promise<ClusterMember> {
    const { member: wanted, force } = body;
    const survey = await this.#surveyor.fresh();
    const described = memberNamed(describeMembers(survey), wanted);
    const member = survey.members.find(({ id }) => `${id}` === described.id) as SurveyedMember;
    const stop = adviceByState(member.state) ?? stopAdvice(survey, member.id, force);
    // The stop of a member that does not serve takes nothing from clients.
    if (!stop.safe || !isServing(member.state)) return { ...described, stop };
    try {
      await this.#asServer((zk) => writePermit(zk, member, survey.operations?.permit ?? null));
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      // The last holder may just have ended its permit.
      if (error.code === 'BADVERSION' && !isRepeated) return this.#permit(body, true);
      const now = stopAdvice(await this.#surveyor.fresh(), member.id, force);
      const isAnswered = !now.safe || now.hasPermit === true || force === true;
      return { ...described, stop: isAnswered ? now : notStored };
    }
    this.#surveyor.forget();
    return { ...described, stop: { ...stop, hasPermit: true } };
  }

  async #stepDown(request: FastifyRequest, { to }: StepDownBody): Promise<LeaderChange> {
    const { main } = this.#admin;
    // The advice of `requireWriter` would be to sign in as any user.
    await main.ask('admitToStepDown', request.visitor);
    await requireWriter(this.#admin, request);
    await this.#requireCertificates();
    const change = await main.ask('stepDown', request.visitor, to?.toString());
    const places = memberPlaces(this.#feed.latest().facts);
    const members = places.map(({ id, name }) => ({ id: String(id), name }));
    return { ...change, explanation: leaderChangeText(change, members, 'en') };
  }

  /** After a handover, the members need new links. */
  async #requireCertificates(): Promise<void> {
    if (this.#feed.latest().numbers.meerkat_certificate_expires_seconds === undefined) return;
    const refusal = handoverRefusal(describeMembers(await this.#surveyor.recent()));
    if (refusal !== null)
      throw new ApiError('NOHANDOVER', `Cannot step down: ${refusal.why}.`, refusal.remedy);
  }

  /** Only a visitor that may list the sessions learns the names of users. */
  async #certificates(survey: Survey, visitor: Visitor): Promise<ClusterCertificate[]> {
    const all = clusterCertificates(survey);
    if (all.every(({ kind }) => kind !== 'client')) return all;
    if (await this.#maySeeClients(visitor)) return all;
    return all.map((each) => (each.kind === 'client' ? { ...each, subject: null } : each));
  }

  /** Only a visitor that may list the sessions learns addresses, and paths that it may read. */
  async #refusals({ members }: Survey, visitor: Visitor): Promise<ClientRefusal[]> {
    const all = clusterRefusals(members);
    if (all.length === 0) return all;
    const paths = all.flatMap(({ path }) => path ?? []);
    const isAdmitted = await this.#maySeeClients(visitor);
    const visible = isAdmitted
      ? await inTime(this.#admin.main.ask('visiblePaths', visitor, paths))
      : null;
    return all.map(({ path, address, ...rest }) => ({
      ...rest,
      address: isAdmitted ? address : null,
      ...(path !== undefined && visible?.includes(path) && { path }),
    }));
  }

  async #maySeeClients(visitor: Visitor): Promise<boolean> {
    const admission = this.#admin.main.ask('admitToSessions', visitor).then(() => true);
    return (await inTime(admission)) === true;
  }

  async #largestParent(visitor: Visitor): Promise<WideParent | null> {
    if (this.#feed.latest().numbers.meerkat_largest_child_list_bytes === undefined) return null;
    return await inTime(this.#admin.main.ask('largestParent', visitor));
  }

  /** Looks for the largest subtree only if the data nears its quota. */
  async #quotas({ members }: Survey, visitor: Visitor): Promise<ClusterQuota[]> {
    const quotas = clusterQuotas(members);
    const data = quotas.find(({ kind, level }) => kind === 'data' && level !== 'ok');
    const largest = data && (await inTime(this.#admin.main.ask('largestSubtrees', visitor, 2)));
    const largestSubtree = largest?.find(({ path }) => path !== '/')?.path;
    return quotas.map((each) =>
      each === data && largestSubtree ? { ...each, largestSubtree } : each,
    );
  }

  /** Asks the members for their costs only if one of them has a client that takes much. */
  async #heavyClients({ members }: Survey, visitor: Visitor): Promise<Partial<Cluster>> {
    const loads = members.map(({ figures }) => figures.get('meerkat_highest_client_load') ?? 0);
    if (loads.reduce((sum, load) => sum + load, 0) < adminLimits.heavyLoad) return {};
    return { heavyClients: (await inTime(this.#costs.heavyClients(visitor))) ?? [] };
  }

  #describe(
    survey: Survey,
    largestParent: WideParent | null,
    certificates: ClusterCertificate[],
    quotas: ClusterQuota[],
    refusals: ClientRefusal[],
  ): Cluster {
    const { settings } = this.#admin;
    const { facts } = survey;
    const members = describeMembers(survey);
    const health = clusterHealth(members, facts, certificates);
    const ensemble = {
      members,
      health,
      ...(certificates.length > 0 && { certificates }),
      nowMs: Date.now(),
    };
    const due = certificateFindings(ensemble, 'en').filter(({ level }) => level !== 'ok');
    const { headline, detail } = healthText(ensemble, 'en');
    const backup = clusterBackup(survey.members);
    const cluster = {
      ...ensemble,
      ...(backup && { backup }),
      name: settings.clusterName,
      color: settings.clusterColor,
      checkedMs: survey.timeMs,
      selfId: String(facts.id),
      leaderId: members.find(({ state }) => state === 'leader')?.id ?? null,
      connectString: members.flatMap(({ address }) => address ?? []).join(','),
      explanation: paragraph(
        [headline, detail, ...due.map((each) => findingText(each, 'en'))],
        'en',
      ),
      limits: clusterLimits(this.#feed.latest().numbers, machineFigures(settings), largestParent),
      quotas,
      ...(refusals.length > 0 && { refusals }),
      memory: clusterMemory(survey.members),
      events: clusterEvents(survey),
    };
    return { ...cluster, level: clusterLevel(cluster) };
  }

  async #compareSettings(): Promise<ClusterSettings> {
    const { facts } = this.#feed.latest();
    const members = memberPlaces(facts).map(async ({ id, name, client }) => {
      if (id === facts.id) return { id, name, conf: await this.#admin.main.ask('ownSettings') };
      const result = await this.#others.askText(id, 'conf');
      if (typeof result !== 'string') return { id, name, conf: result.answer };
      const answer =
        client === null || result === 'unreachable' ? null : await askMember(client, 'conf');
      return { id, name, conf: answer?.text ?? '' };
    });
    return compareSettings(await Promise.all(members));
  }
}

interface Parts {
  /** See `EnsembleCosts`. */
  readonly costs: { heavyClients(visitor: Visitor): Promise<Cost[]> };
  /** See `WriteSessions.run`. */
  readonly asServer: (work: (zk: ZooKeeper) => Promise<void>) => Promise<void>;
}

/** @throws ApiError */
function memberNamed(members: readonly ClusterMember[], text: string | undefined): ClusterMember {
  const member = members.find(({ id, name, host, self }) =>
    text === undefined ? self : [id, name, host].includes(text),
  );
  if (member !== undefined) return member;
  const hint = `The members are ${members.map(({ id, name }) => `${id} (${name})`).join(', ')}.`;
  throw new ApiError('BADARGUMENTS', `There is no member ${text ?? 'on this machine'}.`, hint);
}

const notStored: StopAdvice = {
  safe: false,
  reason: 'quorumNeedsIt',
  obstacle: 'permitNotStored',
  missing: [],
};

const schemas = {
  cluster: {
    summary: 'The members and their health, and the limits and last events of this member',
    querystring: ClusterQuery,
    response: { 200: Cluster },
  },
  settings: { summary: 'The settings of all members', response: { 200: ClusterSettings } },
  storage: { summary: 'The snapshots and logs of this member', response: { 200: MemberStorage } },
  permit: {
    summary: 'Grants a member the permit to stop, if it can. `stop.safe` is the answer',
    description: 'From another machine, it needs a superuser. One member has it at a time.',
    querystring: Type.Object({}, noOtherFields),
    body: PermitBody,
    response: { 200: ClusterMember },
  },
  stepDown: {
    summary: 'Has the leader hand over to a follower, and waits until a new leader serves',
    description: 'Needs a superuser. Any member can be asked. NOHANDOVER: nothing has changed.',
    // With `?to=2` ignored, any member would become the leader.
    querystring: Type.Object({}, noOtherFields),
    body: StepDownBody,
    response: { 200: LeaderChange },
  },
};
