import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, QuotaExceededError } from '@meerkat/client';
import { withClient } from '../../support/clients.ts';
import { withServer } from '../../support/server-process.ts';

test('the client reports a write without room as QUOTAEXCEEDED, also in a multi', () =>
  withServer({ config: { maxEphemeralsPerSession: 1 } }, (server) =>
    withClient(server, async (zk) => {
      const [mode, code] = ['ephemeral', ErrorCode.quotaExceeded] as const;
      await zk.create('/first', '', { mode });
      await assert.rejects(zk.create('/second', '', { mode }), QuotaExceededError);
      await assert.rejects(zk.multi([{ op: 'create', path: '/second', mode }]), {
        code,
        multi: { index: 0, codes: [code] },
      });
    }),
  ));
