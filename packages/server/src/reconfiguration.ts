import { resolve } from 'node:path';
import {
  type DiskDone,
  initialLineOf,
  parseQuorumConfig,
  type QuorumMember,
} from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import { hostToListenOn } from './configuration/client-addresses.ts';
import {
  type PortKind,
  portKinds,
  type ServerConfig,
} from './configuration/settings/server-config.ts';
import { moveMembersLater } from './configuration/static-configuration.ts';
import type { ClientListener } from './listener/client-listener.ts';
import type { Log } from './logging/log.ts';

/** Applies a change of the ensemble's members to zoo.cfg and to the client ports. */
export class Reconfiguration {
  readonly #config: ServerConfig;
  readonly #listener: ClientListener;
  readonly #log: Log;
  /** The ports in the member's own line. Others are set in zoo.cfg and never closed. */
  #dynamicPorts: readonly PortKind[];

  constructor(config: ServerConfig, listener: ClientListener, log: Log) {
    const { ensemble } = config.replica;
    this.#config = config;
    this.#listener = listener;
    this.#log = log;
    this.#dynamicPorts = portsOf(ensemble && initialLineOf(ensemble));
  }

  /**
   * Makes zoo.cfg refer to the file to which the engine has written the members. A failure is only
   * logged, because the file may be read-only.
   */
  select(text: string, version: number, done: DiskDone): void {
    const { file, replica } = this.#config;
    const dynamicFile = replica.ensemble?.dynamicFile ?? null;
    if (file === null || dynamicFile === null) return done(null);
    const path = `${resolve(dynamicFile)}.${version.toString(16)}`;
    const onFailed = (error: unknown): void =>
      this.#log.error(
        'the configuration file could not be updated after a reconfiguration: replace its server.N lines by the line in this message',
        { file, line: `dynamicConfigFile=${path}`, error: errorText(error) },
      );
    // An exception of `done` must not become the rejection of a promise.
    const onEnded = (): void => process.nextTick(done, null);
    void moveMembersLater(file, path, portsOf(this.#ownIn(text)))
      .catch(onFailed)
      .then(onEnded);
  }

  /** Listens on the client ports of this member's line in the new members. */
  movePorts(text: string): void {
    const own = this.#ownIn(text);
    // Without any client address in the line, nothing changes, as in Java.
    if (own === null || portsOf(own).length === 0) return;
    for (const kind of this.#dynamicPorts) if (own[kind] === null) this.#listener.remove(kind);
    for (const kind of portKinds) {
      const address = own[kind];
      if (address !== null)
        this.#listener.moveTo(kind, { host: hostToListenOn(address.host), port: address.port });
    }
    this.#dynamicPorts = portsOf(own);
  }

  #ownIn(text: string): QuorumMember | null {
    return parseQuorumConfig(text).members.get(this.#config.replica.serverId) ?? null;
  }
}

function portsOf(member: QuorumMember | null): PortKind[] {
  return portKinds.filter((kind) => member !== null && member[kind] !== null);
}
