import { t } from '../language/translate.ts';
import { Notice } from './status.tsx';

/** Says what a plan cannot check under a leader that runs ZooKeeper. */
export function InexactNotice() {
  return (
    <Notice tone="warning">
      {t(
        'The leader checks only versions. It does not notice a znode that is replaced, or gets another ACL, just before its write.',
      )}
    </Notice>
  );
}
