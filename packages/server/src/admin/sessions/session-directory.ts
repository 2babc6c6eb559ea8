import { join } from 'node:path';
import type { Client } from '@meerkat/api';
import { adminLimits } from '../base/limits.ts';
import { RecentMap } from '../base/recent-map.ts';
import type { Admin } from '../channel/admin.ts';
import type { SessionEnd } from '../channel/notices.ts';
import { SessionLog } from './session-log.ts';

/** Remembers the clients of sessions, and the records of the sessions that ended last. */
export class SessionDirectory {
  readonly #admin: Admin;
  readonly #file: SessionLog;
  /** Null: the file was searched in vain. */
  readonly #clients = new RecentMap<string, Client | null>(adminLimits.knownClientsMax);
  readonly #ended = new RecentMap<string, SessionEnd>(adminLimits.endedSessionsMax);

  constructor(admin: Admin) {
    this.#admin = admin;
    this.#file = new SessionLog(join(admin.settings.dataDir, 'sessions.log'), admin.log);
    admin.main.on('sessionEvents', ({ clients, ended }) => {
      this.#file.append(clients);
      for (const { id, address, port, users } of clients)
        this.#clients.set(id, { address, port, users });
      for (const end of ended) {
        const client = end.address === null ? this.#clients.get(end.id) : null;
        this.#ended.set(end.id, { ...end, ...client });
      }
    });
  }

  /** Returns the latest known clients of those of these sessions, open or ended, that have one. */
  find(ids: Iterable<string>): Promise<Map<string, Client>> {
    return this.#find(ids, (id) => this.#wasOpenedHere(id));
  }

  /** Like `find`, for sessions that are known to have been here, whichever member opened them. */
  findFormer(ids: Iterable<string>): Promise<Map<string, Client>> {
    return this.#find(ids, () => true);
  }

  async #find(
    ids: Iterable<string>,
    mayBeInFile: (id: string) => boolean,
  ): Promise<Map<string, Client>> {
    await this.#admin.main.ask('flushSessionEvents');
    const found = new Map<string, Client>();
    const missing = new Set<string>();
    for (const id of ids) {
      const client = this.#clients.get(id);
      if (client) found.set(id, client);
      else if (client === undefined && mayBeInFile(id)) missing.add(id);
    }
    if (missing.size === 0) return found;
    const logged = await this.#file.find(missing);
    for (const id of missing)
      this.#clients.set(id, this.#clients.get(id) ?? logged.get(id) ?? null);
    return new Map([...found, ...logged]);
  }

  /** Notes the address of a session that is connected to another member. */
  remember(id: string, { address, port, users }: Client): void {
    if (this.#clients.get(id)?.port !== port) this.#clients.set(id, { address, port, users });
  }

  /** Returns the client of a session if it is in memory. */
  recall(id: string): Client | null {
    return this.#clients.get(id) ?? null;
  }

  /** Returns the ended sessions by id, oldest first. */
  async ended(): Promise<ReadonlyMap<string, SessionEnd>> {
    await this.#admin.main.ask('flushSessionEvents');
    // Only the file has the clients from before the start of this member.
    const unknown = [...this.#ended].filter(([, { address }]) => address === null);
    const clients = await this.find(unknown.map(([id]) => id));
    for (const [id, end] of unknown) Object.assign(end, clients.get(id));
    return this.#ended;
  }

  /** Finishes writing `sessions.log`. */
  close(): Promise<void> {
    return this.#file.flush();
  }

  /** Otherwise every new session of another member would cause a search of the whole file. */
  #wasOpenedHere(id: string): boolean {
    return Number(BigInt(id) >> 56n) === this.#admin.settings.serverId % 256;
  }
}
