// The entry point of the console in the browser.
import { render } from 'preact';
import { App } from './app.tsx';
import { languagePreference } from './base/preferences.ts';
import { escapeDirectionControls } from './base/text-direction.ts';
import { followTheme } from './base/theme.ts';
import { followLocalKey } from './data/local-key.ts';
import { followOtherWindows, hasVisitEnded } from './data/visitor.ts';
import { chooseLanguage } from './language/choose-language.ts';
import { language, setLanguage } from './language/translate.ts';

escapeDirectionControls();
followLocalKey();
followOtherWindows();
followTheme();
languagePreference.subscribe(() => void applyLanguage());
hasVisitEnded.subscribe(show);
void applyLanguage().finally(show);

function show(): void {
  render(hasVisitEnded.value ? null : <App />, document.getElementById('console') ?? document.body);
}

async function applyLanguage(): Promise<void> {
  await setLanguage(chooseLanguage([languagePreference.value, ...navigator.languages]));
  document.documentElement.lang = language.value === 'zh' ? 'zh-CN' : 'en';
}
