import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { SeededRandom } from '@meerkat/world';
import { drawnSettings } from '../ensemble/ensemble-simulation.ts';
import { memberConfig } from './ensemble-settings.ts';

/** The settings of the engine that have one value in all seeds, by the reason for that. */
const undrawn: Record<string, string> = {
  'The server acts on it, or it changes only a message or the first start':
    'txnLog.fsyncWarningThresholdMs snapshot.retainCount snapshot.purgeIntervalMs snapshot.datadirAutocreate ensemble.bootstrapNeedsAllVoters',
  'It gives up a guarantee that the checkers demand':
    'txnLog.forceSync snapshot.trustEmpty skipAcl watchReplay publicSessionPasswords ensemble.repairJavaFollowers',
  'It concerns files of ZooKeeper 3.5.3, which no member writes': 'emulate353TtlNodes',
  'The deadlines of the checkers are computed for its default': 'container.maxPerMinute',
  'It makes a member refuse valid requests or clients, which the model does not predict': `
    extendedTypesEnabled enforceQuota ensemble.standaloneEnabled
    largeRequestBytesMax largeRequestThresholdBytes requestThrottle.dropStale requestThrottle.staleConnectionCheck
    requestThrottle.staleLatencyCheck requestThrottle.throttledOpWaitTimeMs connectionThrottle.tokens
    connectionThrottle.fillTimeMs connectionThrottle.fillCount connectionThrottle.freezeTimeMs
    connectionThrottle.dropIncrease connectionThrottle.dropDecrease connectionThrottle.decreaseRatio
    connectionThrottle.weightEnabled connectionThrottle.localSessionWeight connectionThrottle.renewSessionWeight
    connectionThrottle.globalSessionWeight limits.multiReadOperationsMax limits.multiReadBytesMax
    limits.responseBytesMax limits.aclCharactersMax limits.authIdBytesMax limits.identityConnectionsMax
    limits.addressSessionsMax limits.watchesMax limits.watchBytesMax limits.connectionWatchesMax
    limits.connectionWatchBytesMax limits.repeatedEventsMax limits.transactionEventsMax limits.replayBytesMax
    limits.replayListBytesMax limits.connectionReplayUnitsMax limits.keeperFrameBytesMax limits.keeperReadBytesMax
    limits.sessionEphemeralsMax`,
  'Simulated clients use neither TLS nor SASL, and the model has one digest scheme': `
    digestAuth.enabled digestAuth.algorithm digestAuth.superDigest access.x509Enabled access.x509Superuser
    access.certificateScheme access.saslEnabled access.saslSuperusers access.anySaslUserId access.ensembleNames
    access.isolatesUsers access.requiredSchemes access.isRequiredByOlderKey access.allowSaslFailedClients limits.signInTimeoutMs`,
  'Nothing else listens on the address of a simulated member':
    'ensemble.election.listenAttemptsMax',
  'The operator of a seed sets it': 'ensemble.leaderPriority',
  'Virtual time does not pass within a slice': 'limits.sliceMs',
  'A member reads it from its disk at each start': 'ensemble.proposedMembers ensemble.removedSelf',
};

/** No key sets the limits between members. */
const withoutKeys = ['ensemble.limits', 'ensemble.election.limits'];

test('every setting of the engine is drawn by the seeds, or listed with a reason', () => {
  const values = new Map<string, Set<string>>();
  const collect = (settings: object, prefix: string): void => {
    for (const [name, value] of Object.entries(settings) as [string, object | null][]) {
      const path = prefix + name;
      if (withoutKeys.includes(path)) continue;
      const isWhole = ['members', 'oracle'].includes(name);
      if (value?.constructor === Object && !isWhole) collect(value, `${path}.`);
      else {
        const text = inspect(value, { depth: 3 });
        values.set(path, (values.get(path) ?? new Set()).add(text));
      }
    }
  };
  for (let seed = 1; seed <= 100; seed++) {
    const settings = drawnSettings(seed, new SeededRandom(seed), {});
    collect(memberConfig(settings, settings.firstId), '');
  }
  const constant = [...values].filter(([, drawn]) => drawn.size === 1).map(([path]) => path);
  const listed = Object.values(undrawn).flatMap((paths) => paths.trim().split(/\s+/));
  assert.deepEqual(constant.sort(), listed.sort());
});
