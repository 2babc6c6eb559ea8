import assert from 'node:assert/strict';
import test from 'node:test';
import { BackupSimulation } from '../backup/backup-simulation.ts';
import { chosenSettings } from '../ensemble/chosen-settings.ts';
import { EnsembleSimulation } from '../ensemble/ensemble-simulation.ts';

const plain = chosenSettings({ plain: true });

test('a seed gives the same backup each time', async () => {
  const [one, other] = [new BackupSimulation(1, plain), new BackupSimulation(1, plain)];
  await Promise.all([one.runBackup(), other.runBackup()]);
  assert.deepEqual(one.store.objects, other.store.objects);
});

test('archivers with a dead store delay no event of the members and their clients', async () => {
  const [alone, archived] = [new EnsembleSimulation(1, plain), new BackupSimulation(1, plain)];
  const [expected, actual] = [eventsOf(alone), eventsOf(archived)];
  archived.isStoreDown = true;
  alone.run();
  await archived.runBackup();
  assert.ok(actual.some((line) => line.includes('spooling')));
  const count = expected.findIndex((line) => line.includes('the faults end'));
  const others = actual.filter((line) => !line.includes('archiver'));
  assert.deepEqual(others.slice(0, count), expected.slice(0, count));
});

function eventsOf({ trace }: EnsembleSimulation): string[] {
  const lines: string[] = [];
  trace.onLine = (line) => lines.push(line);
  return lines;
}
