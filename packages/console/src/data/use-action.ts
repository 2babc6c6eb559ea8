import type { JobProgress } from '@meerkat/api';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Job } from './job.ts';
import { RequestError } from './request.ts';

/** The state of something that the user has started, such as a write. */
export interface Action {
  readonly isRunning: boolean;
  /** The failure of the last run. */
  readonly error?: RequestError;
  /** How far its job has come, once that takes long. */
  readonly progress?: JobProgress;
  /** Starts `work`, unless the last run has not ended. */
  readonly run: (work: (job: Job) => Promise<unknown>) => void;
  /** Asks the server to stop the running job. Returns false if there is none. */
  readonly cancel: () => boolean;
}

/** Tracks an {@link Action}, so that a form can show its progress and its failure. */
export function useAction(): Action {
  const [state, setState] = useState<Omit<Action, 'run' | 'cancel'>>({ isRunning: false });
  const running = useRef<Job | undefined>(undefined);
  const cancel = () => running.current?.cancel() ?? false;
  useEffect(() => () => void cancel(), []);
  return {
    ...state,
    cancel,
    run: (work) => {
      if (running.current !== undefined) return;
      const job = new Job((progress) => setState({ isRunning: true, progress }));
      const end = (result: Pick<Action, 'error'>) => {
        job.end();
        running.current = undefined;
        setState({ isRunning: false, ...result });
      };
      running.current = job;
      setState({ isRunning: true });
      work(job).then(
        () => end({}),
        (error) => end({ error: RequestError.of(error) }),
      );
    },
  };
}
