import { ErrorCode } from '@meerkat/protocol';
import { demand } from '@meerkat/world';
import { applyWrite, type ModelWrite } from '../model/model-tree.ts';
import type { ModelHistory } from './model-history.ts';
import type { SessionRecord } from './session-record.ts';

/**
 * Checks a write that a member has refused without a transaction (`enableEagerACLCheck`). The model
 * must refuse it in a state that the session may see, and it must never be committed.
 *
 * @throws Violation
 */
export function checkEagerRefusal(
  history: ModelHistory,
  { name, caller, seenZxid }: SessionRecord,
  { xid, write, err }: { readonly xid: number; readonly write: ModelWrite; readonly err: number },
): void {
  const errors = new Set<number>();
  for (let at = history.indexAt(history.last.zxid); at >= history.indexAt(seenZxid); at--) {
    errors.add(applyWrite(history.at(at).tree, write, caller, 0, 0).err);
  }
  const isRight =
    errors.has(err) ||
    (errors.has(ErrorCode.badArguments) && history.allowances.allow('permission-before-arguments'));
  const isOfAcl = err === ErrorCode.noAuth || err === ErrorCode.invalidAcl;
  demand(isOfAcl && isRight, 'only a forbidden write is refused at once', () => {
    return `${name} #${xid} ${JSON.stringify(write)} was answered ${err}`;
  });
  history.noteRefused(name, xid);
}
