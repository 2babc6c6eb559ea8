import { randomUUID } from 'node:crypto';
import { JobProgress } from '@meerkat/api';
import type { Phase } from '@meerkat/subtree';
import type { Static, TSchema } from 'typebox';
import { cliLimits } from '../base/limits.ts';
import { terminalProgress } from '../base/terminal/progress.ts';
import { clearStatus, hasStatusLine } from '../base/terminal/status-line.ts';
import type { AdminClient } from './admin-client.ts';

/**
 * Sends a long POST, and shows its progress at a terminal. Ctrl-C cancels it on the server, whose
 * answer then tells what it has written. A second Ctrl-C ends the process.
 *
 * @param content without `apply` it asks for a preview, which fails after Ctrl-C in any case
 */
export async function postJob<Schema extends TSchema>(
  client: AdminClient,
  path: string,
  schema: Schema,
  content: { readonly apply?: boolean },
): Promise<Static<Schema>> {
  const id = randomUUID();
  const show = terminalProgress();
  let phase: Phase = { name: 'Waiting for the member' };
  let [isRunning, isCancelled] = [true, false];
  // The job may not have begun, or may have ended.
  const poll = async (): Promise<void> => {
    if (isCancelled) await client.delete(`/jobs/${id}`).catch(() => {});
    if (!hasStatusLine()) return;
    const progress = await client.get(`/jobs/${id}`, JobProgress).catch(() => null);
    if (progress !== null && progress.name !== phase.name) phase = progress;
    if (isRunning) show(phase, progress?.done ?? 0);
  };
  const cancel = (): void => {
    isCancelled = true;
    void poll();
  };
  const timer = setInterval(() => void poll(), cliLimits.jobPollMs);
  process.once('SIGINT', cancel);
  try {
    const answer = await client.post(path, schema, content, id);
    if (isCancelled && !content.apply) throw new Error('Interrupted. Nothing is written.');
    return answer;
  } finally {
    isRunning = false;
    process.off('SIGINT', cancel);
    clearInterval(timer);
    clearStatus();
  }
}
