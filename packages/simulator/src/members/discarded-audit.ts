import type { AuditSink } from '@meerkat/engine';
import { JuteWriter } from '@meerkat/protocol';

/**
 * Makes a member record its writes, so that all faults test the assertion that each result meets
 * the record of its request.
 */
export const discardedAudit: AuditSink = {
  records: new JuteWriter(),
  isBlocking: false,
  roomBytes: Number.POSITIVE_INFINITY,
  onRecorded() {
    this.records.clear();
  },
};
