import { JobParams, JobProgress } from '@meerkat/api';
import type { Phase, PhaseObserver } from '@meerkat/subtree';
import type { FastifyRequest } from 'fastify';
import { ApiError } from '../base/api-error.ts';
import type { Api } from './api.ts';

/**
 * The long requests that have the header `Meerkat-Job`. Its value is a secret of the caller, so
 * whoever knows it may see the progress, and cancel. Their routes limit how many there are.
 */
export class Jobs {
  readonly #running = new Map<string, Job>();

  /** Adds `GET` and `DELETE /jobs/{id}`. */
  add(api: Api): void {
    api.get('/jobs/:id', { schema: schemas.progress }, ({ params }) => {
      const { phase, done } = this.#find(params.id);
      const { name, unit, total } = phase;
      return { name, done, ...(unit && { unit }), ...(total !== undefined && { total }) };
    });
    api.delete('/jobs/:id', { schema: schemas.cancel }, ({ params }, reply) => {
      this.#find(params.id).isCancelled = true;
      return reply.code(204).send();
    });
  }

  /** Runs the work of a request. Once that is cancelled, its observer throws ApiError CANCELLED. */
  async run<Result>(
    { headers }: FastifyRequest,
    work: (observer: PhaseObserver) => Promise<Result>,
  ): Promise<Result> {
    const id = headers['meerkat-job'];
    if (typeof id !== 'string') return work(() => {});
    if (this.#running.has(id))
      throw new ApiError('BADARGUMENTS', 'A job with that id is running.', 'Choose a random id.');
    const job: Job = { phase: { name: 'Waiting' }, done: 0, isCancelled: false };
    this.#running.set(id, job);
    try {
      return await work((phase, done) => {
        [job.phase, job.done] = [phase, done];
        if (job.isCancelled) throw new ApiError('CANCELLED', 'The job was cancelled.', '');
      });
    } finally {
      this.#running.delete(id);
    }
  }

  #find(id: string): Job {
    const job = this.#running.get(id);
    if (job !== undefined) return job;
    throw new ApiError('NOTFOUND', 'No such job is running.', 'It has ended, or not begun yet.');
  }
}

interface Job {
  phase: Phase;
  done: number;
  isCancelled: boolean;
}

const schemas = {
  progress: {
    summary: 'The progress of the request whose header Meerkat-Job has this id',
    params: JobParams,
    response: { 200: JobProgress },
  },
  cancel: {
    summary: 'Stops that request before its next transaction. Its answer tells what it has written',
    params: JobParams,
  },
};
