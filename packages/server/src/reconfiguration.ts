import { resolve } from 'node:path';
import { parseQuorumConfig, type QuorumMember } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import { hostToListenOn } from './configuration/client-addresses.ts';
import {
  type PortKind,
  portKinds,
  type ServerConfig,
} from './configuration/settings/server-config.ts';
import { moveMembersToDynamicFile } from './configuration/static-configuration.ts';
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
    const { ensemble, serverId } = config.replica;
    this.#config = config;
    this.#listener = listener;
    this.#log = log;
    this.#dynamicPorts = portsOf(ensemble?.members.members.get(serverId) ?? null);
  }

  /** @param text the new members, which the engine has written to the file with this version */
  apply(text: string, version: number): void {
    const own = parseQuorumConfig(text).members.get(this.#config.replica.serverId) ?? null;
    this.#saveMembers(own, version);
    // Without any client address in the line, nothing changes, as in Java.
    if (own !== null && portsOf(own).length > 0) this.#movePorts(own);
  }

  /** Makes zoo.cfg refer to the file to which the engine has written the members. */
  #saveMembers(own: QuorumMember | null, version: number): void {
    const { file, replica } = this.#config;
    const dynamicFile = replica.ensemble?.dynamicFile ?? null;
    if (file === null || dynamicFile === null) return;
    const path = `${resolve(dynamicFile)}.${version.toString(16)}`;
    try {
      moveMembersToDynamicFile(file, path, portsOf(own));
    } catch (error) {
      this.#log.error(
        'the configuration file could not be updated after a reconfiguration: replace its server.N lines by the line in this message',
        {
          file,
          line: `dynamicConfigFile=${path}`,
          error: errorText(error),
        },
      );
    }
  }

  #movePorts(own: QuorumMember): void {
    for (const kind of this.#dynamicPorts) if (own[kind] === null) this.#listener.remove(kind);
    for (const kind of portKinds) {
      const address = own[kind];
      if (address !== null)
        this.#listener.moveTo(kind, { host: hostToListenOn(address.host), port: address.port });
    }
    this.#dynamicPorts = portsOf(own);
  }
}

function portsOf(member: QuorumMember | null): PortKind[] {
  return portKinds.filter((kind) => member !== null && member[kind] !== null);
}
