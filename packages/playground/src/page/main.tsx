// The entry point of the playground in the browser.
import { chooseLanguage, followTheme, languagePreference, logoUrl } from '@meerkat/console/shared';
import { render } from 'preact';
import { App } from './app.tsx';
import { language, t } from './base/language.ts';

let visits = 0;

followTheme();
document.querySelector('link[rel=icon]')?.setAttribute('href', logoUrl());
language.set(chooseLanguage([languagePreference.value, ...navigator.languages]));
visit();
language.subscribe(draw);
// Unlike `hashchange`, this also follows a link to the screen that is open.
addEventListener('popstate', visit);

/** Opens the screen in the address anew, in the language that the address names. */
function visit(): void {
  visits++;
  const linked = new URLSearchParams(location.hash.slice(1)).get('lang') ?? '';
  language.set(chooseLanguage([linked, language.value]));
  draw();
}

function draw(): void {
  document.documentElement.lang = t('en', 'zh-CN');
  render(<App key={visits} />, document.getElementById('playground') ?? document.body);
}
