/** The machines of a scenario, with their ground truth and the copies of their disks. */
import { defaultReplicaConfig } from '@meerkat/engine';
import type { SkippedCheckers } from '../checkers/skipped-checkers.ts';
import { type DataFiles, replaceFiles } from '../ensemble/data-files.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { ConfigurationFiles } from '../members/configuration-files.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { dataDirOf, quietSettings, votersText } from '../members/ensemble-settings.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { firstFiles, loadWholeDisk, wholeDiskOf } from './disks.ts';
import type { Running, Scene } from './oracle.ts';
import { hasTwoLists, listOf, type Setup } from './scenario.ts';
import { type Content, copyTruth, firstTruth, machineOf, type Truth } from './truth.ts';

/** A copy of a member's data. */
export interface Copy {
  readonly files: DataFiles;
  readonly content: Content;
}

/** The copies that were taken of a member while it served. */
export interface Copies {
  readonly latest?: Copy | undefined;
  readonly older?: Copy | undefined;
  readonly 'older-epoch'?: Copy | undefined;
}

/** A site whose members are all down. Runs continue from it, and leave it unchanged. */
export interface SavedSite {
  readonly setup: Setup;
  readonly truth: Truth;
  /** Null before the first step. */
  readonly disks: readonly DataFiles[] | null;
  readonly copies: ReadonlyMap<number, Copies>;
  readonly stepCount: number;
}

export function newSite(setup: Setup): SavedSite {
  return { setup, truth: firstTruth(setup), disks: null, copies: new Map(), stepCount: 0 };
}

/** Short ticks make the waits for timeouts cheap. */
export const tickTimeMs = 500;

const judgedByOracle: SkippedCheckers = {
  history: 'The steps found and lose histories.',
  snapshots: 'Equal zxids on the disks of these steps are no equal history.',
  trust: 'The steps replace disks.',
  service: 'Members wait for their operator.',
};

const unknownVoters: SkippedCheckers = {
  voters: 'Only the model follows a reconfiguration.',
  isolation: 'Only the model follows a reconfiguration.',
};

/** Throws `ProcessDied` to its caller, so that a power cut also ends the step of the operator. */
class InterruptibleCluster extends ScriptedCluster {
  override advance(ms: number): void {
    this.clock.advance(ms);
  }
}

export class Site {
  readonly setup: Setup;
  readonly cluster: ScriptedCluster;
  readonly truth: Truth;
  readonly copies: Map<number, Copies>;
  /** By waiting member: the others that it has met during its wait, and whether they served. */
  readonly met: Map<number, Map<number, boolean>> = new Map();
  stepCount: number;

  constructor({ setup, truth, disks, copies, stepCount }: SavedSite) {
    this.setup = setup;
    this.truth = copyTruth(truth);
    this.copies = new Map(copies);
    this.stepCount = stepCount;
    const isDynamic = setup.lists === 'dynamic';
    const dbAutocreate = setup.origin === 'autocreate';
    this.cluster = new InterruptibleCluster({
      voters: truth.machines.length - setup.observers,
      observers: setup.observers,
      // Histories that begin in different steps get different ids.
      seed: 2 + stepCount,
      resetMs: 1,
      skipped: { ...judgedByOracle, ...(isDynamic && unknownVoters) },
      tickTimeMs,
      // Later than all transactions in the files.
      firstWallMs: quietSettings.firstWallMs + stepCount * 1_000_000,
      config: {
        snapshot: { ...defaultReplicaConfig.snapshot, dbAutocreate },
        reconfigEnabled: isDynamic,
        skipAcl: true,
      },
      ensemble: (id) => ({
        dynamicFile: isDynamic ? new ConfigurationFiles(dataDirOf(id)).dynamicFile : null,
      }),
    });
    // A leader that runs ZooKeeper admits any history, so only a digest shows a wrong disk.
    this.cluster.expectRefusal(/historyDifferent|snapshotNeeded/);
    for (const [index, member] of this.cluster.members.entries()) {
      loadWholeDisk(member, disks?.[index] ?? new Map());
      if (disks === null && !dbAutocreate) replaceFiles(member, firstFiles(setup));
    }
  }

  /** A name for the write or the history that the present step makes. */
  get stepName(): string {
    return `step${this.stepCount}`;
  }

  get up(): EnsembleMember[] {
    return this.cluster.members.filter(({ isUp }) => isUp);
  }

  /** The members that `start all` starts: a spare one only when it has been given its list. */
  get startable(): EnsembleMember[] {
    const { setup, truth } = this;
    const isListed = (id: number): boolean =>
      !hasTwoLists(setup) || listOf(setup, machineOf(truth, id).hasOtherList).includes(id);
    return this.cluster.members.filter(({ id, isUp }) => !isUp && isListed(id));
  }

  get leader(): EnsembleMember | undefined {
    return this.up.find(({ role }) => role === 'leading');
  }

  get scene(): Scene {
    return { setup: this.setup, truth: this.truth, running: this.up.map((m) => this.look(m)) };
  }

  look(member: EnsembleMember): Running {
    const { id, isServing, members, runsJava, replica } = member;
    const listed = [...(members?.members ?? [])];
    return {
      machine: machineOf(this.truth, id),
      isServing,
      isLeading: member.role === 'leading',
      voters: listed
        .flatMap(([sid, { type }]) => (type === 'participant' ? sid : []))
        .sort((a, b) => a - b),
      listVersion: this.setup.lists === 'dynamic' ? (members?.version ?? 0) : 0,
      runsZooKeeper: runsJava,
      met: [...(this.met.get(id)?.keys() ?? [])].map((each) => machineOf(this.truth, each)),
      text: replica?.member?.waitText ?? '',
    };
  }

  start(member: EnsembleMember, asZooKeeper = false): void {
    const { config } = member;
    if (config.ensemble === null) return;
    // See `sendsNoLogs`.
    const snapshotSizeFactor = asZooKeeper ? -1 : quietSettings.snapshotSizeFactor;
    member.config = { ...config, ensemble: { ...config.ensemble, snapshotSizeFactor } };
    if (hasTwoLists(this.setup)) {
      const voters = listOf(this.setup, machineOf(this.truth, member.id).hasOtherList);
      this.cluster.giveLines(member, votersText(voters));
    }
    member.java = asZooKeeper ? behaveLikeJava : null;
    member.start();
  }

  save(): SavedSite {
    const { setup, truth, copies, stepCount } = this;
    return { setup, truth, copies, stepCount, disks: this.cluster.members.map(wholeDiskOf) };
  }
}
