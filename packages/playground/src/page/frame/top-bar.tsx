import {
  Button,
  Icon,
  languagePreference,
  logoUrl,
  Switch,
  shortcutsPreference,
  theme,
  themePreference,
  useStore,
} from '@meerkat/console/shared';
import { type ComponentChildren, createContext } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import { Dialog } from '../base/dialog.tsx';
import { language, t } from '../base/language.ts';
import { Legend } from './legend.tsx';
import { ShareDialog } from './share-dialog.tsx';

/** The parts of the top bar that differ between screens. */
export interface TopBarProps {
  title: string;
  /** Returns the address of the current moment; null if it would be too long. */
  link?: (() => string | null) | undefined;
  /** Further buttons. */
  tools?: ComponentChildren;
}

/** Navigation, sharing, language, colours and help. Also sets the title of the page. */
export function TopBar({ title, link, tools }: TopBarProps) {
  const [dialog, setDialog] = useState<'contents' | 'share' | 'help' | null>(null);
  const contents = useContext(Contents);
  const close = () => setDialog(null);
  const product = t('Meerkat playground', 'Meerkat 演练场');
  useEffect(() => {
    document.title = `${title} · ${product}`;
  }, [title, product]);
  return (
    <header class="masthead">
      <img src={logoUrl()} width={28} height={28} alt="" />
      <strong>{product}</strong>
      <button
        type="button"
        class="button chooser"
        aria-haspopup="dialog"
        title={t('All lessons', '全部课程')}
        onClick={() => setDialog('contents')}
      >
        <span>{title}</span>
        <Icon name="chevron" />
      </button>
      <div class="controls">
        {tools}
        {link && (
          <Button look="quiet" icon="link" onClick={() => setDialog('share')}>
            {t('Share', '分享')}
          </Button>
        )}
        <button type="button" class="button quiet" lang={t('zh-CN', 'en')} onClick={switchLanguage}>
          {t('中文', 'English')}
        </button>
        <Button
          look="quiet"
          icon="theme"
          label={t('Light or dark', '浅色或深色')}
          onClick={() => themePreference.set(theme.value === 'dark' ? 'light' : 'dark')}
        />
        <Button
          look="quiet"
          icon="info"
          label={t('Help', '帮助')}
          onClick={() => setDialog('help')}
        />
      </div>
      {dialog === 'contents' && (
        <Dialog title={t('All lessons', '全部课程')} onClose={close}>
          {contents}
        </Dialog>
      )}
      {dialog === 'share' && link && <ShareDialog link={link} onClose={close} />}
      {dialog === 'help' && <HelpDialog onClose={close} />}
    </header>
  );
}

/** The links to all screens. */
export const Contents = createContext<ComponentChildren>(null);

function switchLanguage(): void {
  language.set(language.value === 'en' ? 'zh' : 'en');
  languagePreference.set(language.value);
}

/** Explains the picture, and lists the keys. */
function HelpDialog({ onClose }: { onClose: () => void }) {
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
