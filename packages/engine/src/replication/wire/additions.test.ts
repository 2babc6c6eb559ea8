import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteReader, JuteWriter } from '@meerkat/protocol';
import { onlyPublic } from '../../sessions/session-passwords.ts';
import { noIdentity } from '../../storage/index.ts';
import { writeLeaderAddition, writeLearnerAddition } from './additions.ts';
import { readClaimFields } from './history-claim.ts';

const claim = { ...noIdentity, files: 'empty', epoch: 0, ownEpoch: 0, acceptsLoss: false } as const;

/** Returns the names of the fields that a writer sets to true. */
function flagsOf(write: (writer: JuteWriter) => void): string[] {
  const writer = new JuteWriter();
  write(writer);
  const fields = readClaimFields(new JuteReader(writer.bytes, 0, writer.length));
  return Object.keys(fields).filter((name) => fields[name] === true);
}

test('a member announces the extensions that 0.8.0 asks for', () => {
  const learner = {
    claim,
    capabilities: { takesKeeperWrites: false, commitsEarly: false, takesSecretPasswords: false },
    priority: 0,
    neededZxid: undefined,
  };
  assert.deepEqual(
    flagsOf((writer) => writeLearnerAddition(writer, learner, false)),
    ['answersEarly'],
  );
  const capabilities = {
    keeperMembers: undefined,
    logsMoves: false,
    leaseKey: undefined,
    passwords: onlyPublic,
    passwordChangeMs: undefined,
    publicLearnerMs: undefined,
  };
  assert.deepEqual(
    flagsOf((writer) => writeLeaderAddition(writer, { claim, capabilities }, false)),
    ['confirmsSyncs'],
  );
});
