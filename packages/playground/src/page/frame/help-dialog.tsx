import { Switch, shortcutsPreference, useStore } from '@meerkat/console/shared';
import { Dialog } from '../base/dialog.tsx';
import { t } from '../base/language.ts';
import { Legend } from './legend.tsx';

/** Explains the picture, and lists the keys. */
export function HelpDialog({ onClose }: { onClose: () => void }) {
  const keys = {
    k: t('Play or pause', '播放或暂停'),
    ',': t('Previous event', '上一事件'),
    '.': t('Next event', '下一事件'),
  };
  return (
    <Dialog title={t('Help', '帮助')} onClose={onClose}>
      <Legend />
      <Switch
        label={t('Keyboard shortcuts', '键盘快捷键')}
        isOn={useStore(shortcutsPreference) === 'on'}
        onChange={(isOn) => shortcutsPreference.set(isOn ? 'on' : 'off')}
      />
      <dl class="legend">
        {Object.entries(keys).map(([key, text]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{text}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}
