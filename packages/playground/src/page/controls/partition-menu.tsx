import { Button, Switch } from '@meerkat/console/shared';
import { useState } from 'preact/hooks';
import type { Action } from '../../recording/actions.ts';
import type { NodeName } from '../../recording/names.ts';
import type { WorldState } from '../../recording/world-state.ts';
import { t } from '../base/language.ts';
import { partitionBy } from '../stage/partition.ts';

/** Makes a partition without a pointer, or one that no straight line can make. */
export function PartitionItems({
  state,
  act,
}: {
  state: WorldState;
  act: (action: Action) => void;
}) {
  const [apart, setApart] = useState<readonly NodeName[]>([]);
  const partition = partitionBy(state, (name) => apart.includes(name));
  return (
    <div class="stack">
      <p class="muted">
        {t(
          'Drag a line across the picture, or choose the members of one side. Clients stay with their members.',
          '在图上拖出一条线，或在这里选出一侧的成员。客户端跟随它所连接的成员。',
        )}
      </p>
      <div class="controls">
        {state.members.map(({ name }) => (
          <Switch
            key={name}
            label={name}
            isOn={apart.includes(name)}
            onChange={(isOn) =>
              setApart(isOn ? [...apart, name] : apart.filter((one) => one !== name))
            }
          />
        ))}
      </div>
      <Button
        look="primary"
        disabled={partition === null}
        onClick={() => partition && act(partition)}
      >
        {t('Separate', '隔开')}
      </Button>
    </div>
  );
}
