import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { type RecordedEntry, RecordedHistory, type RecordedReport } from '@meerkat/simulator';
import { Violation } from '@meerkat/world';
import { tickTimeMs } from './chaos-ensemble.ts';
import { HolderWrites } from './holder-writes.ts';

/**
 * Runs the simulator's checkers on a recorded history.
 *
 * @param logEvent receives the progress messages
 * @throws Violation when a guarantee was violated, with the line of the history
 */
export async function checkHistory(
  path: string,
  logEvent?: (text: string) => void,
): Promise<RecordedReport> {
  const history = new RecordedHistory({
    tickTimeMs,
    ...(logEvent === undefined ? {} : { logEvent }),
  });
  const holders = new HolderWrites();
  await eachLine(path, (entry) => holders.find(entry));
  await eachLine(path, (entry) => history.gather(holders.explain(entry, history)));
  history.settle();
  await eachLine(path, (entry) => {
    // These lines are written later than their time.
    if (!('holder' in entry)) history.follow(entry);
  });
  return history.finish();
}

/** Passes each entry of a history to `take`. */
export async function eachLine(path: string, take: (entry: RecordedEntry) => void): Promise<void> {
  let number = 0;
  for await (const line of createInterface({ input: createReadStream(path) })) {
    number += 1;
    try {
      take(parse(line, number, path));
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      throw new Violation(error.rule, `line ${number}: ${error.message}`);
    }
  }
}

function parse(line: string, number: number, path: string): RecordedEntry {
  try {
    return JSON.parse(line) as RecordedEntry;
  } catch {
    throw new Error(`Cannot read line ${number} of ${path}: ${line.slice(0, 80)}`);
  }
}
