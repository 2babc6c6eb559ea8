/** Decides all that a set-up does, and makes all its checks, before it changes anything. */

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { isAbsolute, join } from 'node:path';
import { isVoter, votersOf } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import type { ChangeOptions } from '../../base/change.ts';
import { memberChangeLimits } from '../../base/limits.ts';
import { printNote } from '../../base/run-operation.ts';
import type { EnsembleRecord } from '../../folder/ensemble-record.ts';
import { LocalServer, toolsIn } from '../../folder/local-server.ts';
import { formatRevision } from '../../folder/settings-record.ts';
import { useVariables } from '../../machine/as-service.ts';
import { findLeader, findOwnServer, findRunningVoters } from '../../machine/running-members.ts';
import { isActive, systemctl } from '../../machine/service.ts';
import { asUser } from '../../machine/service-user.ts';
import { declareStore, doubtOfDeclaration, isDeclared } from '../../machine/store-folder.ts';
import { home, type Service } from '../../machine/unit-properties.ts';
import { noFullBackupError } from '../../past/open-repository.ts';
import { restoreLatest } from '../../past/restore/restore-latest.ts';
import { isConfigWritable } from './config-acl.ts';
import { Installation } from './installation.ts';
import { Machine } from './machine.ts';
import type { MemberDirectory } from './member-directory.ts';
import type { Consent } from './settings-change.ts';
import type { Step } from './step.ts';
import { readBackup, type StoredBackup } from './stored-backup.ts';
import { fileSteps } from './unit-steps.ts';

/** The options of `meerkat set-up`. */
export interface SetUpOptions extends Consent, ChangeOptions {
  readonly start: boolean;
  /** In seconds. */
  readonly wait: number;
  readonly force?: boolean;
}

export interface Plan {
  readonly steps: readonly Step[];
  /** The result of a dry run. */
  readonly forecast: string;
  /** Returns the last lines of a run, after all steps have succeeded. */
  readonly report: () => string[];
  /** Returns the fields for `--json`. */
  readonly result: () => object;
}

/** The state of the ensemble, as far as it concerns this member. */
interface Outlook {
  /** Otherwise it may wait for other machines: for their set-up, or to be added. */
  readonly mustServe: boolean;
  /** Whether it is new, and the running ensemble does not list it yet. */
  readonly awaitsAddition: boolean;
  /** The reason why it cannot serve without a decision of the operator, with the remedy. */
  readonly obstacle: string | null;
  /** Whether a running ensemble has yet to record these settings. */
  readonly needsRecord: boolean;
  /** The backup to restore. */
  readonly backup: StoredBackup | null;
  /** The folder to declare a new store, so that the member may begin an ensemble. */
  readonly newStore: string | null;
}

const zooCfg = join(home, 'zoo.cfg');

export class Planner {
  readonly #directory: MemberDirectory;
  readonly #service: Service;
  readonly #options: SetUpOptions;
  readonly #installation: Installation;
  readonly #machine: Machine;
  /** With the identity that the machine has after the set-up. */
  readonly #server: LocalServer;
  /** With one that works before it, also if the directory has older keys, or none. */
  readonly #presentServer: LocalServer;
  /** With the tools of the directory. */
  readonly #directoryServer: LocalServer;
  readonly #isRunning = isActive();
  /** The change of the service. */
  readonly #action: 'start' | 'restart' | 'need no restart' | 'stay stopped';
  readonly #needsPermit: boolean;
  /** Whether the machine has these settings already. */
  readonly #isCurrent: boolean;
  /** The reason why the member does not serve after the last step; null if it does. */
  #waitText: string | null = null;

  /** @throws Error when the directory must not replace the files of this machine */
  constructor(directory: MemberDirectory, service: Service, options: SetUpOptions) {
    this.#directory = directory;
    this.#service = service;
    this.#options = options;
    for (const warning of directory.warnings) printNote(`Warning: ${warning}`);
    this.#installation = new Installation(home, directory, service);
    const { access, changedKeys, directories, hasOwnTools, isUpdate } = this.#installation;
    const { hasJoined } = this.#installation.present;
    this.#machine = new Machine(service, directories, isUpdate ? null : directory.account);
    const serverWith = (place: string) =>
      new LocalServer(
        directory.id,
        () => toolsIn(join(place, 'client.properties')),
        options.wait * 1000,
        access.hasAdminServer,
      );
    this.#server = serverWith(home);
    this.#directoryServer = serverWith(directory.path);
    this.#presentServer = hasOwnTools ? serverWith(home) : this.#directoryServer;
    this.#isCurrent =
      isUpdate &&
      changedKeys.length === 0 &&
      service.file === zooCfg &&
      this.#machine.missingLines.length === 0;
    if (!this.#isRunning) this.#action = options.start ? 'start' : 'stay stopped';
    else
      this.#action =
        this.#isCurrent && (hasJoined || !options.restore) ? 'need no restart' : 'restart';
    this.#needsPermit = this.#action === 'restart' && hasJoined;
  }

  /** @throws Error when a step would fail, or do harm */
  async plan(): Promise<Plan> {
    await this.#checkAddresses();
    const preparation = await this.#machine.plan(this.#installation.present.hasJoined);
    await this.#machine.requireReadable(this.#installation.newOutsideFiles);
    const outlook = await this.#compareWithEnsemble();
    await this.#checkAccess();
    for (const note of this.#notes()) printNote(note);
    const { isUpdate, changedFiles, changedKeys } = this.#installation;
    const { hasJoined } = this.#installation.present;
    const changes = [
      isUpdate && changedFiles.length > 0 && `Updated ${changedFiles.join(', ')} in ${home}.`,
      isUpdate && changedKeys.length > 0 && `Changed settings: ${changedKeys.join(', ')}.`,
      hasJoined && this.#options.restore && 'Nothing is restored, because this member has data.',
    ].flatMap((line) => line || []);
    return {
      steps: [...preparation, ...this.#installSteps(), ...this.#startSteps(outlook)],
      forecast: `Member ${this.#directory.id} would ${this.#action}.`,
      report: () => [...changes, ...this.#result(outlook)],
      result: () => ({
        action: this.#action === 'start' || this.#action === 'restart' ? this.#action : 'none',
        changedKeys: isUpdate ? changedKeys : [],
        changedFiles,
        ...(!this.#options.dryRun && {
          serves: this.#action !== 'stay stopped' && this.#waitText === null,
        }),
      }),
    };
  }

  *#installSteps(): Generator<Step> {
    const installation = this.#installation;
    const { changedFiles, changeLines, isUpdate } = installation;
    if (changedFiles.length > 0 || !isUpdate) {
      yield this.#userStep(
        `Copy ${changedFiles.join(', ') || 'the files'} to ${home}.`,
        async () => {
          await installation.removeFormerOwner();
          await installation.writeFiles();
        },
      );
    }
    if (this.#action === 'need no restart') return;
    const force = this.#options.force === true;
    if (this.#needsPermit) {
      const renews = changedFiles.some((name) => name.endsWith('.pem'));
      yield {
        text: 'Wait for the permit to restart.',
        changesNothing: true,
        run: () => this.#server.untilPermitted(force),
        rehearse: () => this.#presentServer.untilPermittable(force, renews),
      };
    }
    // systemd may be about to restart a server that has exited.
    const text = this.#isRunning ? 'Stop the service.' : 'Keep the service stopped.';
    yield { text, changesNothing: !this.#isRunning, run: () => systemctl('stop') };
    const lines = [`Write ${zooCfg}.`, ...(isUpdate ? changeLines : [])];
    const write = this.#userStep(lines.join('\n'), () => installation.writeSettings());
    yield { ...write, changesNothing: this.#isCurrent };
    yield* fileSteps(this.#service, zooCfg);
  }

  *#startSteps(outlook: Outlook): Generator<Step> {
    const { mustServe, awaitsAddition, obstacle, backup, needsRecord } = outlook;
    const installation = this.#installation;
    const { id } = this.#directory;
    const { start, wait } = this.#options;
    const { newStore } = outlook;
    if (newStore !== null)
      yield this.#userStep(`Declare ${newStore} a new store.`, async () => declareStore(newStore));
    if (backup !== null) {
      const restore = async (): Promise<void> => {
        if (backup.members) await installation.takeRestoredMembers(backup.members);
        await restoreLatest(zooCfg, wait * 1000);
      };
      const text = `Restore the latest state in ${installation.store}, unless a leader runs.`;
      yield this.#userStep(text, restore);
    }
    // With --no-start, a reboot before a restore by hand must not start the member.
    if (start && !this.#service.isEnabled)
      yield { text: 'Enable the service.', run: () => systemctl('enable') };
    if (this.#action === 'stay stopped') return;
    if (this.#action !== 'need no restart')
      yield { text: 'Start the service.', run: () => systemctl('start') };
    const alternative = awaitsAddition ? 'to be added' : 'for voters that do not run';
    yield {
      text: `Wait until the member serves${mustServe ? '' : `, or waits ${alternative}`}.`,
      changesNothing: true,
      run: async () => {
        this.#waitText = await this.#untilDone(outlook);
      },
      rehearse: async () => {
        if (obstacle !== null)
          throw new Error(`Member ${id} would run, but not serve: ${obstacle}`);
      },
    };
    yield {
      text: `Record its settings in the ensemble${mustServe ? '' : ', if it serves as a member'}.`,
      changesNothing: !needsRecord,
      run: async () => {
        await asUser(this.#machine.user, () => installation.writeRecord());
        if (this.#waitText === null && !awaitsAddition)
          await this.#server.recordSettings(installation.record);
      },
    };
  }

  /**
   * @returns null if the member serves; else its own words on what it waits for
   * @throws Error unless that is the start of a voter, or its addition
   */
  async #untilDone({ mustServe, awaitsAddition, obstacle }: Outlook): Promise<string | null> {
    const { id, config } = this.#directory;
    const reason = await this.#server.untilStarted(mustServe);
    if (reason === null || awaitsAddition) return reason;
    if (obstacle !== null) throw new Error(`Member ${id} runs, but cannot serve: ${obstacle}`);
    const running = [id, ...(await findRunningVoters(config))];
    const voters = config.replica.ensemble ? votersOf(config.replica.ensemble.members) : [];
    if (!voters.every((voter) => running.includes(voter))) return reason;
    try {
      return await this.#server.untilStarted(true, memberChangeLimits.electionMs);
    } catch (error) {
      // Copying the leader's tree can take longer than an election.
      const restMs = this.#options.wait * 1000 - memberChangeLimits.electionMs;
      if (restMs <= 0 || (await findLeader(config)) === null) throw error;
      return this.#server.untilStarted(true, restMs);
    }
  }

  #userStep(text: string, action: () => Promise<void>): Step {
    return { text, run: () => asUser(this.#machine.user, action) };
  }

  #result({ awaitsAddition }: Outlook): string[] {
    const member = `Member ${this.#directory.id}`;
    if (this.#needsPermit) return [`${member} has restarted, and serves.`];
    if (this.#action === 'stay stopped')
      return [`${member} is set up in ${home}. To start it: systemctl enable --now meerkat`];
    let state = this.#waitText === null ? 'It serves.' : 'It does not serve until more voters run.';
    if (awaitsAddition) state = 'It is no member of the ensemble until reconfig adds it.';
    return [
      this.#action === 'need no restart'
        ? `${member} runs with these settings. It needs no restart.`
        : `${member} is set up in ${home}, and runs as the service meerkat.`,
      state,
      ...(this.#waitText === null ? [] : [this.#waitText]),
    ];
  }

  /** The directory may be older than the record in the ensemble, or than that in its backup. */
  async #compareWithEnsemble(): Promise<Outlook> {
    const installation = this.#installation;
    const { id, config } = this.#directory;
    const running = await this.#readRecord(async (record) => ({
      settings: await record.settings(id),
      membership: await this.#membershipIn(record),
    }));
    if (running === null ? installation.present.isUnlisted : running.membership === 'removed') {
      this.#refuse(
        `the ensemble does not list member ${id}. If it was removed or replaced, run systemctl disable --now meerkat; meerkat member add makes a new member. To keep this one, add its line with reconfig, and run this command again`,
      );
    }
    installation.compare(running?.settings ?? null, this.#options);
    const hasLeader = running !== null || (await findLeader(config)) !== null;
    const awaitsAddition = running?.membership === 'new';
    const mustServe = this.#needsPermit || (hasLeader && !awaitsAddition);
    const backup = this.#options.restore ? await this.#backupToRestore() : null;
    const getsData = installation.present.hasJoined || hasLeader || backup !== null;
    const { obstacle, newStore } = getsData
      ? { obstacle: null, newStore: null }
      : await this.#planBootstrap();
    const recorded = running?.settings ? formatRevision(running.settings) : '';
    const needsRecord =
      running?.membership === 'listed' && recorded !== formatRevision(installation.record);
    return { mustServe, awaitsAddition, backup, obstacle, needsRecord, newStore };
  }

  /** The members refuse the tools of a machine that was removed or replaced. */
  async #readRecord<T>(action: (record: EnsembleRecord) => Promise<T>): Promise<T | null> {
    const { id, config } = this.#directory;
    const result = await this.#presentServer.withRecord(action);
    if (result !== null || (await findLeader(config)) === null) return result;
    if (await this.#directoryServer.isBlocked()) {
      this.#refuse(
        `the ensemble does not list member ${id} with these keys, and blocks them. If it was removed or replaced, run systemctl disable --now meerkat; meerkat member add makes a new member. Otherwise copy its directory from the latest ensemble folder`,
      );
    }
    const hasOtherTools = this.#presentServer !== this.#directoryServer;
    return hasOtherTools ? this.#directoryServer.withRecord(action) : null;
  }

  /**
   * The manifest lacks a removal by `reconfig`, but only a listed member has recorded its settings.
   * Data is no sign, since a new member may follow before it is added.
   */
  async #membershipIn(record: EnsembleRecord): Promise<'listed' | 'new' | 'removed'> {
    const { id, firstData } = this.#directory;
    const { members } = await record.config();
    // A standalone server has no list.
    if (members.size === 0 || members.has(id)) return 'listed';
    const wasMember =
      firstData.size > 0 ||
      (await record.settings(id)) !== null ||
      (await record.manifest())?.manifest.former?.some((each) => each.id === id);
    return wasMember ? 'removed' : 'new';
  }

  async #backupToRestore(): Promise<StoredBackup | null> {
    const { store } = this.#installation;
    const { hasJoined } = this.#installation.present;
    const { path, config } = this.#directory;
    if (store === null)
      throw new Error(`Cannot restore ${path}: its zoo.cfg has no backup.store. Add that key`);
    if (hasJoined) return null;
    const backup = await this.#readBackup(store);
    if (backup === null) throw noFullBackupError(store, config.backup.keyFile);
    if (backup.members) this.#installation.compareRestoredMembers(backup.members);
    if (backup.settings) this.#installation.compareRestored(backup.settings, this.#options);
    return backup;
  }

  async #planBootstrap(): Promise<Pick<Outlook, 'obstacle' | 'newStore'>> {
    const { store } = this.#installation;
    const obstacle = await this.#obstacleOfBootstrap();
    if (obstacle !== null || store === null || !isAbsolute(store) || isDeclared(store))
      return { obstacle, newStore: null };
    // `Machine` has checked the place of a folder that is yet to be created.
    const doubt = existsSync(store) ? doubtOfDeclaration(store) : null;
    if (doubt === null) return { obstacle: null, newStore: store };
    const text = `it has no data, and cannot tell whether its store has a backup. ${doubt}`;
    return { obstacle: text, newStore: null };
  }

  /**
   * A member with such an obstacle is still started: one that has the data needs it for a quorum.
   */
  async #obstacleOfBootstrap(): Promise<string | null> {
    const { store, staysEmpty } = this.#installation;
    const { id, config } = this.#directory;
    const backup = store === null ? null : await this.#readBackup(store).catch(errorText);
    const remedy = 'If other members have their data, start them, and follow meerkat status there';
    if (typeof backup === 'string')
      return `it has no data, and cannot tell whether ${store} has a backup. ${backup}`;
    if (backup !== null) {
      if (backup.settings) this.#installation.compare(backup.settings, this.#options);
      return `it does not bootstrap an ensemble, because ${store} has the backup of one. If all members have lost their data, run meerkat set-up <directory> --restore on each machine. ${remedy}. A new ensemble needs another backup.store`;
    }
    const { ensemble, snapshot } = config.replica;
    const needsData = ensemble !== null && isVoter(ensemble.members, id) && !snapshot.dbAutocreate;
    return needsData && staysEmpty ? `it has no data, and no leader runs. ${remedy}` : null;
  }

  #readBackup(store: string): Promise<StoredBackup | null> {
    useVariables(this.#service, true);
    return readBackup(store, this.#directory, this.#machine.user);
  }

  /** Refuses a machine with another server, or without the member's address. */
  async #checkAddresses(): Promise<void> {
    const { id, host, config } = this.#directory;
    if (isActive('zookeeper')) {
      this.#refuse(
        'the service zookeeper runs here, and would be stopped. See docs/guides/migrating.md',
      );
    }
    if (host !== null) {
      const probe = createServer().listen(0, host);
      await once(probe, 'listening').catch((error: unknown) =>
        this.#refuse(
          `member ${id} is ${host}, which is not this machine (${errorText(error)}). Use the directory of this machine, or correct DNS. Behind NAT, add quorumListenOnAllIPs=true to its zoo.cfg`,
        ),
      );
      probe.close();
    }
    if (!this.#isRunning && (await findOwnServer(config)) !== null) {
      this.#refuse(
        'its client port is in use, but not by the service meerkat. Stop that program. If it is ZooKeeper, see docs/guides/migrating.md',
      );
    }
  }

  /** Refuses to enable `reconfig` for all clients, and a restart that can get no permit. */
  async #checkAccess(): Promise<void> {
    const { access, presentAccess, isUpdate } = this.#installation;
    const { hasJoined } = this.#installation.present;
    if (!isUpdate || !hasJoined) return;
    if (
      access.allowsReconfig &&
      !presentAccess.allowsReconfig &&
      !this.#options.openReconfig &&
      (await isConfigWritable(join(this.#directory.path, 'client.properties'), this.#service.file))
    ) {
      this.#refuse(
        'it adds reconfigEnabled, and the ACL of /zookeeper/config then lets every client add and remove members. Run setAcl /zookeeper/config world:anyone:r in meerkat shell, or set reconfigEnabled=false for all members. To allow that on purpose, pass --open-reconfig',
      );
    }
    if (this.#needsPermit && !presentAccess.hasAdminServer) {
      this.#refuse(
        'without an admin server, the member gets no permit to restart. When all other members serve, run systemctl stop meerkat, and then this command again',
      );
    }
  }

  *#notes(): Generator<string> {
    const { ignoredKeys, keysOnlyInOptions } = this.#installation;
    const { hasNewerFiles } = this.#installation.present;
    const { id } = this.#directory;
    for (const key of ignoredKeys) {
      yield `Warning: the change of ${key} has no effect, because the ensemble has this port in server.${id}. Change that line with reconfig in meerkat shell.`;
    }
    if (keysOnlyInOptions.length > 0) {
      yield `Warning: only the options of this machine's service have ${keysOnlyInOptions.join(', ')}. Add these keys to each zoo.cfg in the ensemble folder, so that new machines get them.`;
    }
    if (hasNewerFiles) yield 'Note: this machine keeps its certificates, which are newer.';
  }

  #refuse(reason: string): never {
    throw new Error(`Cannot set up ${this.#directory.path}: ${reason}`);
  }
}
