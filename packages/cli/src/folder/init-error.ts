import { errorText } from '@meerkat/protocol';

/**
 * A failure of a command on an ensemble folder, whose message is complete without a stack trace.
 */
export class InitError extends Error {
  override readonly name: string = 'InitError';
}

/** The message of something that was thrown. */
export function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return reasonOf(error.errors[0]);
  return errorText(error);
}
