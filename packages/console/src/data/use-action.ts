import { useState } from 'preact/hooks';
import { RequestError } from './request.ts';

/** The state of something that the user has started, such as a write. */
export interface Action {
  readonly isRunning: boolean;
  /** The failure of the last run. */
  readonly error?: RequestError;
  /** Starts `work`, unless the last run has not ended. */
  readonly run: (work: () => Promise<unknown>) => void;
}

/** Tracks an {@link Action}, so that a form can show its progress and its failure. */
export function useAction(): Action {
  const [state, setState] = useState<Omit<Action, 'run'>>({ isRunning: false });
  return {
    ...state,
    run: (work) => {
      if (state.isRunning) return;
      setState({ isRunning: true });
      work().then(
        () => setState({ isRunning: false }),
        (error) => setState({ isRunning: false, error: RequestError.of(error) }),
      );
    },
  };
}
