// The parts of the console that the playground also uses. They contain no texts and send no
// requests. Their styles are in styles/shared.css.
export { copy } from '../base/clipboard.ts';
export { logoUrl } from '../base/logo.ts';
export { languagePreference, shortcutsPreference, themePreference } from '../base/preferences.ts';
export { useShortcuts } from '../base/shortcuts.ts';
export { Store, useStore } from '../base/store.ts';
export { followTheme, theme } from '../base/theme.ts';
export { chooseLanguage } from '../language/choose-language.ts';
export { Button, Choice, Switch } from '../widgets/buttons.tsx';
export { Icon, type IconName } from '../widgets/icon.tsx';
export { type DialogProps, Modal } from '../widgets/modal.tsx';
export { Badge, Meter, Notice, Status, type Tone } from '../widgets/status.tsx';
