import { languagePreference, shortcutsPreference, themePreference } from '../base/preferences.ts';
import { screens } from '../base/route.ts';
import { type Store, useStore } from '../base/store.ts';
import { t } from '../language/translate.ts';
import { Choice } from '../widgets/buttons.tsx';
import { Dialog } from '../widgets/dialog.tsx';
import { screenLabels } from './screens.ts';

/** The preferences of this browser, and the list of shortcuts. */
export function SettingsDialog({ onClose }: { onClose: () => void }) {
  const shortcuts = {
    ...Object.fromEntries(
      screens.map((name) => [`g ${screenLabels[name].key}`, t(screenLabels[name].title)]),
    ),
    '/': t('Path or search'),
    '↑ ↓ ← →': t('Move in lists'),
    Enter: t('Open the row'),
    e: t('Edit'),
    Esc: t('Back'),
    '?': t('This help'),
  };
  return (
    <Dialog title={t('Settings and shortcuts')} onClose={onClose}>
      <Preference
        label={t('Theme')}
        store={themePreference}
        texts={{ auto: t('Automatic'), light: t('Light'), dark: t('Dark') }}
      />
      <Preference
        label={t('Language')}
        store={languagePreference}
        texts={{ auto: t('Automatic'), en: 'English', zh: '中文' }}
      />
      <Preference
        label={t('Single-key shortcuts')}
        store={shortcutsPreference}
        texts={{ on: t('On'), off: t('Off') }}
      />
      <dl class="shortcuts">
        {Object.entries(shortcuts).map(([keys, text]) => (
          <div key={keys}>
            <dt>{text}</dt>
            <dd>
              {keys.split(' ').map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}

function Preference<T extends string>(props: {
  label: string;
  store: Store<T>;
  texts: Record<T, string>;
}) {
  const { label, store, texts } = props;
  const options = Object.entries(texts) as [T, string][];
  return (
    <div class="controls apart">
      {label}
      <Choice
        label={label}
        value={useStore(store)}
        options={options}
        onChange={(value) => store.set(value)}
      />
    </div>
  );
}
