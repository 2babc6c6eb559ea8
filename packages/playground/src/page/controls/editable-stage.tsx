import { Button, Icon, type IconName, useStore } from '@meerkat/console/shared';
import { useState } from 'preact/hooks';
import type { Action } from '../../recording/actions.ts';
import { t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';
import { selectedMember } from '../base/view.ts';
import type { MenuTarget } from '../stage/menu-target.ts';
import { Stage } from '../stage/stage.tsx';
import { AddItems } from './add-menu.tsx';
import { Menu } from './menu.tsx';
import { LinkItems, NodeItems } from './node-menu.tsx';
import { PartitionItems } from './partition-menu.tsx';

/** The stage with the toolbar and the menus that change its world. */
export function EditableStage({ playback }: { playback: Playback }) {
  const { moment } = useStore(playback.calmFrame);
  const [target, setTarget] = useState<Target | null>(null);
  const toolButton = (tool: Tool, icon: IconName) => (
    <button
      type="button"
      class="button"
      aria-haspopup="dialog"
      onClick={(event) => setTarget({ tool, anchor: event.currentTarget.getBoundingClientRect() })}
    >
      <Icon name={icon} />
      {toolTitle(tool)}
    </button>
  );
  return (
    <Stage playback={playback} onMenu={setTarget}>
      <div class="controls">
        {toolButton('add', 'add')}
        {toolButton('partition', 'cut')}
        <Button
          icon="link"
          disabled={moment.links.length === 0}
          onClick={() => playback.act({ type: 'heal' })}
        >
          {t('Heal all', '全部修复')}
        </Button>
      </div>
      {target && <TargetMenu playback={playback} target={target} setTarget={setTarget} />}
    </Stage>
  );
}

type Tool = 'add' | 'partition';
type Target = MenuTarget | { readonly tool: Tool; readonly anchor: DOMRect };

function TargetMenu(props: {
  playback: Playback;
  target: Target;
  setTarget: (target: Target | null) => void;
}) {
  const { playback, target, setTarget } = props;
  const menu = { anchor: target.anchor, onClose: () => setTarget(null) };
  const items = {
    state: playback.calmFrame.value.moment,
    act: (action: Action) => {
      setTarget(null);
      // The click on the card was for its menu. The panels must not stay with a killed member.
      selectedMember.set(null);
      playback.act(action);
    },
  };
  if ('tool' in target) {
    const Items = target.tool === 'add' ? AddItems : PartitionItems;
    return (
      <Menu title={toolTitle(target.tool)} {...menu}>
        <Items {...items} />
      </Menu>
    );
  }
  const { node, peer } = target;
  return peer === undefined ? (
    <Menu key="node" title={node} {...menu}>
      <NodeItems node={node} onLink={(other) => setTarget({ ...target, peer: other })} {...items} />
    </Menu>
  ) : (
    <Menu key="link" title={`${node} – ${peer}`} {...menu}>
      <LinkItems node={node} peer={peer} {...items} />
    </Menu>
  );
}

function toolTitle(tool: Tool): string {
  return tool === 'add' ? t('Add', '添加') : t('Partition', '网络分区');
}
