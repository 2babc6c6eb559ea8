import type { Admin } from './channel/admin.ts';
import { OtherMembers } from './inquiries/other-members.ts';
import { SampleFeed } from './metrics/sample-feed.ts';
import { LogIndexer } from './past/log-indexer.ts';
import { SessionDirectory } from './sessions/session-directory.ts';

/**
 * The parts of the admin thread that run from its start. They must not import fastify or typebox,
 * which are loaded for the first request.
 */
export class Services {
  readonly admin: Admin;
  readonly samples: SampleFeed;
  readonly sessions: SessionDirectory;
  readonly others: OtherMembers;
  readonly #indexer: LogIndexer;

  constructor(admin: Admin) {
    this.admin = admin;
    this.samples = new SampleFeed(admin.settings.sample);
    this.sessions = new SessionDirectory(admin);
    this.others = new OtherMembers(admin, () => this.samples.latest().facts);
    this.#indexer = new LogIndexer(admin.settings);
    this.#indexer.start();
  }

  /** Finishes writing files. The thread ends afterwards. */
  close(): Promise<void> {
    this.#indexer.close();
    return this.sessions.close();
  }
}
