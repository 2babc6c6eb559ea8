import type { Admin } from './channel/admin.ts';

/**
 * The parts of the admin thread that run from its start. They must not import fastify or typebox,
 * which are loaded for the first request.
 */
export class Services {
  readonly admin: Admin;

  constructor(admin: Admin) {
    this.admin = admin;
  }

  /** Finishes writing files. The thread ends afterwards. */
  async close(): Promise<void> {}
}
