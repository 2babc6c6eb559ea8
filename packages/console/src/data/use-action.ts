import type { JobProgress } from '@meerkat/api';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Job, lateOutcome } from './job.ts';
import { RequestError } from './request.ts';

/** The state of something that the user has started, such as a write. */
export interface Action {
  readonly isRunning: boolean;
  /** The failure of the last run. */
  readonly error?: RequestError;
  /** How far its job has come, once that takes long. */
  readonly progress?: JobProgress;
  /** Whether the job has been asked to stop, and has not answered yet. */
  readonly isCancelling?: boolean;
  /** Starts `work`, unless the last run has not ended. */
  readonly run: (work: (job: Job) => Promise<unknown>) => void;
  /** Asks the server to stop the running job. Returns false if there is none. */
  readonly cancel: () => boolean;
}

/** Tracks an {@link Action}, so that a form can show its progress and its failure. */
export function useAction(): Action {
  const [state, setState] = useState<Omit<Action, 'run' | 'cancel'>>({ isRunning: false });
  const running = useRef<Job | undefined>(undefined);
  const isShown = useRef(true);
  const cancel = () => {
    const isCancelling = running.current?.cancel('cancelled') ?? false;
    setState((old) => ({ ...old, isCancelling }));
    return isCancelling;
  };
  useEffect(
    () => () => {
      isShown.current = false;
      running.current?.cancel('abandoned');
    },
    [],
  );
  return {
    ...state,
    cancel,
    run: (work) => {
      if (running.current !== undefined) return;
      const job = new Job((progress) => setState((old) => ({ ...old, progress })));
      const end = (result: Pick<Action, 'error'>) => {
        job.end();
        running.current = undefined;
        setState({ isRunning: false, ...result });
        if (!isShown.current && result.error?.body.written) lateOutcome.set(result.error);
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
