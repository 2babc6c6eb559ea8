import type { Admin } from './channel/admin.ts';
import { SampleFeed } from './metrics/sample-feed.ts';

/**
 * The parts of the admin thread that run from its start. They must not import fastify or typebox,
 * which are loaded for the first request.
 */
export class Services {
  readonly admin: Admin;
  readonly samples: SampleFeed;

  constructor(admin: Admin) {
    this.admin = admin;
    this.samples = new SampleFeed(admin.settings.sample);
  }

  /** Finishes writing files. The thread ends afterwards. */
  async close(): Promise<void> {}
}
