import { type EnsembleMember, fullDisk } from '@meerkat/simulator/browser';
import type { Programs } from '../programs/program.ts';
import { hostOf } from '../recorder/recorder.ts';
import type { Action, AddClient } from '../recording/actions.ts';
import { limits } from '../recording/limits.ts';
import { isClientName, memberIdOf, type NodeName } from '../recording/names.ts';
import type { Report } from '../recording/states.ts';
import { Client } from './client.ts';
import type { Ensemble } from './ensemble.ts';
import { Operator } from './operator.ts';

/** Applies actions to an ensemble, and owns the clients that they add. */
export class Controls {
  readonly clients = new Map<NodeName, Client>();
  readonly #ensemble: Ensemble;
  readonly #programs: Map<string, Programs[string]>;
  readonly #operator: Operator;
  readonly #resources = new Map<string, Report>();

  constructor(ensemble: Ensemble, programs: Programs) {
    this.#ensemble = ensemble;
    this.#programs = new Map(Object.entries(programs));
    this.#operator = new Operator(ensemble);
  }

  /** Loads the code that `apply` needs for an action. No simulated time passes. */
  async prepare(action: Action): Promise<void> {
    if (action.type !== 'addClient') return;
    const program = this.#programs.get(action.program);
    if (typeof program === 'object') this.#programs.set(action.program, await program.load());
  }

  apply(action: Action): void {
    switch (action.type) {
      case 'cut':
        return this.#setLinks([action.a], [action.b], forever);
      case 'slow':
        return this.#setLinks([action.a], [action.b], action.delayMs);
      case 'restore':
        return this.#setLinks([action.a], [action.b], 0);
      case 'partition':
        return this.#setLinks(action.a, action.b, forever);
      case 'heal':
        return this.#ensemble.fabric.heal();
      case 'addMember':
        return this.#operator.add(action.isObserver ? 'observer' : 'participant');
      case 'addClient':
        return this.#addClient(action);
      default: {
        const member = this.#member(action.node);
        const client = this.clients.get(action.node);
        if (member !== undefined) this.#applyToMember(member, action);
        if (client !== undefined) applyToClient(client, action);
      }
    }
  }

  #applyToMember(member: EnsembleMember, { type }: Action): void {
    switch (type) {
      case 'start':
        return this.#ensemble.start(member);
      case 'kill':
        return this.#ensemble.crash(member, 'kill');
      case 'powerCut':
        return this.#ensemble.crash(member, 'power');
      case 'pause':
        return member.pause(forever);
      case 'resume':
        return member.resume();
      case 'fillDisk':
      case 'freeDisk':
        member.diskFault = type === 'fillDisk' ? fullDisk : () => null;
        return;
      case 'removeMember':
        return this.#operator.remove(member);
      default:
        return;
    }
  }

  #addClient(action: AddClient): void {
    const { clients } = this;
    const program = this.#programs.get(action.program);
    const isFree = isClientName(action.node) && !clients.has(action.node);
    if (typeof program !== 'function' || !isFree || clients.size >= limits.clientsMax) return;
    const { members } = this.#ensemble;
    const member = action.member ?? members[clients.size % members.length]?.id ?? 1;
    const client = new Client(
      this.#ensemble,
      { ...action, member, resources: this.#resources },
      program,
    );
    clients.set(action.node, client);
    client.start();
  }

  #setLinks(side: readonly NodeName[], otherSide: readonly NodeName[], delayMs: number): void {
    const exists = (node: NodeName) => this.clients.has(node) || this.#member(node) !== undefined;
    for (const a of side.filter(exists)) {
      for (const b of otherSide.filter(exists)) {
        const isLink = a !== b && !(this.clients.has(a) && this.clients.has(b));
        if (isLink) this.#ensemble.setLink(hostOf(a), hostOf(b), delayMs);
      }
    }
  }

  #member(node: NodeName): EnsembleMember | undefined {
    return this.#ensemble.members.find(({ id }) => id === memberIdOf(node));
  }
}

function applyToClient(client: Client, action: Action): void {
  const { process } = client;
  switch (action.type) {
    case 'start':
      return client.start();
    case 'kill':
    case 'powerCut':
      return client.kill();
    case 'pause':
      return process?.ports.process.pause(forever);
    case 'resume':
      return process?.ports.process.resume();
    case 'input':
      return process?.input(action.line.slice(0, limits.lineLengthMax));
    case 'write':
      return process?.run(() => process.write(action.path, action.count));
    default:
      return;
  }
}

const forever = Number.POSITIVE_INFINITY;
