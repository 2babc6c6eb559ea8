import type { Cluster } from '@meerkat/api';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { navigate, route } from '../base/navigation.ts';
import { linkTo, screens } from '../base/route.ts';
import { useShortcuts } from '../base/shortcuts.ts';
import { useStore } from '../base/store.ts';
import { openDialog } from '../data/access.ts';
import { loadingQueries, type Query } from '../data/use-query.ts';
import { t } from '../language/translate.ts';
import { Banners } from './banners.tsx';
import { LastChange } from './last-change.tsx';
import { screenLabels } from './screens.ts';
import { SearchDialog } from './search-dialog.tsx';
import { SettingsDialog } from './settings-dialog.tsx';
import { SignInDialog } from './sign-in-dialog.tsx';
import { TopBar } from './top-bar.tsx';

/** Everything around a screen: top bar, banners, dialogs and global shortcuts. */
export function Frame(props: { cluster: Query<Cluster>; children: ComponentChildren }) {
  const main = useRef<HTMLElement>(null);
  const dialog = useStore(openDialog);
  const close = () => openDialog.set(undefined);
  useShortcuts({
    '/': () => openDialog.set('search'),
    '?': () => openDialog.set('settings'),
    ...Object.fromEntries(
      screens.map((screen) => [`g ${screenLabels[screen].key}`, () => navigate(linkTo(screen))]),
    ),
  });
  // A new screen begins like a new page: at the top, and the next Tab leads into it.
  useLayoutEffect(() => {
    if (!main.current?.contains(document.activeElement)) main.current?.focus();
    scrollTo(0, 0);
  }, [route.value.screen]);
  return (
    <>
      <Progress />
      <TopBar cluster={props.cluster} />
      <main
        ref={main}
        class="screen"
        tabIndex={-1}
        aria-label={t(screenLabels[route.value.screen].title)}
      >
        <Banners cluster={props.cluster} />
        <LastChange />
        {props.children}
      </main>
      {dialog === 'search' && <SearchDialog onClose={close} />}
      {dialog === 'settings' && <SettingsDialog onClose={close} />}
      {dialog === 'signIn' && <SignInDialog onClose={close} />}
    </>
  );
}

function Progress() {
  return useStore(loadingQueries) > 0 ? <div class="progress" /> : null;
}
