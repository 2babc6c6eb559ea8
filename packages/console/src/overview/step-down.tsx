import type { Cluster, LeaderChange } from '@meerkat/api';
import { leaderChangeText } from '@meerkat/api/text';
import { useContext, useState } from 'preact/hooks';
import { useWriteButton, Visit } from '../data/access.ts';
import { send } from '../data/request.ts';
import { language, t } from '../language/translate.ts';
import { Button, Choice } from '../widgets/buttons.tsx';
import { Dialog, WriteDialog } from '../widgets/dialog.tsx';
import { Notice } from '../widgets/status.tsx';

/** The button with which a superuser has the leader hand over. */
export function StepDown({ cluster }: { cluster: Cluster }) {
  const { visitor } = useContext(Visit);
  const asWriter = useWriteButton();
  const [isOpen, setOpen] = useState(false);
  if (cluster.health.voters < 2) return null;
  const state = visitor?.superuser
    ? asWriter
    : { disabled: true, label: t('To change the leader, sign in as a superuser.') };
  return (
    <>
      <Button {...state} icon="leader" onClick={() => setOpen(true)}>
        {t('Step down')}
      </Button>
      {isOpen && <StepDownDialog cluster={cluster} onClose={() => setOpen(false)} />}
    </>
  );
}

function StepDownDialog({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  // The choices must not move while the roles change.
  const [followers] = useState(cluster.members.filter(({ state }) => state === 'follower'));
  const [to, setTo] = useState('');
  const [change, setChange] = useState<LeaderChange>();
  const title = t('Step down');
  if (change !== undefined) {
    return (
      <Dialog title={title} onClose={onClose}>
        <Notice tone={change.asWanted ? 'ok' : 'warning'} isAlert>
          {leaderChangeText(change, cluster.members, language.value)}
        </Notice>
      </Dialog>
    );
  }
  const submit = async () =>
    setChange(await send<LeaderChange>('POST', '/cluster/step-down', to === '' ? {} : { to }));
  return (
    <WriteDialog title={title} submitText={title} onSubmit={submit} onClose={onClose}>
      <p>
        {t(
          'The leader hands over and becomes a follower. Clients see a short pause and stay connected, unless electionHoldMs is 0.',
        )}
      </p>
      <div class="controls">
        {t('Next leader')}
        <Choice
          label={t('Next leader')}
          value={to}
          options={[
            ['', t('Any follower')],
            ...followers.map(({ id, name }) => [id, name] as const),
          ]}
          onChange={setTo}
        />
      </div>
    </WriteDialog>
  );
}
