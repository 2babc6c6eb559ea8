import type { Cluster } from '@meerkat/api';
import { summaryText } from '@meerkat/api/text';
import { useContext, useEffect } from 'preact/hooks';
import { useNow } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { defaultColour, logoUrl } from '../base/logo.ts';
import { route } from '../base/navigation.ts';
import { linkToLessons } from '../base/playground-link.ts';
import { themePreference } from '../base/preferences.ts';
import { linkTo, screens } from '../base/route.ts';
import { theme } from '../base/theme.ts';
import {
  changesAllowedUntilMs,
  clusterName,
  openDialog,
  readOnlyReason,
  useChangesLeftMs,
  Visit,
} from '../data/access.ts';
import type { Query } from '../data/use-query.ts';
import { formatSpan } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Button } from '../widgets/buttons.tsx';
import { Icon } from '../widgets/icon.tsx';
import { Tabs } from '../widgets/layout.tsx';
import { Badge, Status } from '../widgets/status.tsx';
import { screenLabels } from './screens.ts';

/**
 * Shows on every screen the cluster, the user, and whether changes are allowed.
 */
export function TopBar({ cluster }: { cluster: Query<Cluster> }) {
  const { server } = useContext(Visit);
  const isLive = useNow() <= cluster.staleAtMs && !cluster.error?.isTemporary;
  const tabs = screens.map((screen) => ({
    text: t(screenLabels[screen].title),
    icon: screen,
    link: linkTo(screen),
    isCurrent: screen === route.value.screen,
  }));
  const learn = {
    text: t('Learn'),
    icon: 'learn',
    link: linkToLessons(language.value),
    isCurrent: false,
  } as const;
  const switchTheme = () => themePreference.set(theme.value === 'dark' ? 'light' : 'dark');
  return (
    <header class="top-bar">
      <div class="top-line">
        <Brand />
        <span class={`connection ${isLive ? 'ok' : 'critical'}`}>
          {server?.memberId && `${t('member {id}', { id: server.memberId })} · `}
          {isLive ? t('live') : t('no connection')}
        </span>
        <Access />
        <div class="tools">
          <button type="button" class="button search" onClick={() => openDialog.set('search')}>
            <Icon name="search" />
            <span>{t('Path or search')}</span>
            <kbd>/</kbd>
          </button>
          <Button
            look="quiet"
            icon="theme"
            label={t('Switch between light and dark')}
            onClick={switchTheme}
          />
          <Button
            look="quiet"
            icon="settings"
            label={t('Settings and shortcuts')}
            onClick={() => openDialog.set('settings')}
          />
        </div>
      </div>
      <div class="tab-line">
        <Tabs label={t('Screens')} tabs={[...tabs, learn]} />
        {cluster.data && isLive && route.value.screen !== 'overview' && (
          <Status tone={summaryText(cluster.data, language.value).level}>
            {summaryText(cluster.data, language.value).headline}
          </Status>
        )}
      </div>
    </header>
  );
}

function Access() {
  const { visitor } = useContext(Visit);
  const leftMs = useChangesLeftMs();
  const proved = visitor?.isCredentialUnproved ? visitor.certificate : visitor?.identity?.user;
  const user = proved ?? (visitor?.superuser ? t('Local user') : undefined);
  const name = user && visitor?.superuser ? t('{user} (superuser)', { user }) : user;
  const toggle = () =>
    changesAllowedUntilMs.set(leftMs > 0 ? 0 : Date.now() + limits.changesAllowedMs);
  return (
    <div class="controls access">
      {leftMs > 0 ? (
        <Badge tone="warning" icon="unlocked">
          {t('Changes allowed, {span} left', { span: formatSpan(leftMs) })}
        </Badge>
      ) : (
        <span title={readOnlyReason(visitor)}>
          <Badge icon="eye">{t('Read only')}</Badge>
        </span>
      )}
      {visitor?.mayWrite && (
        <Button onClick={toggle}>{leftMs > 0 ? t('End now') : t('Allow changes')}</Button>
      )}
      <Button look="quiet" icon="user" label={name} onClick={() => openDialog.set('signIn')}>
        <span>{name ?? t('Sign in')}</span>
      </Button>
    </div>
  );
}

/** The logo and the name of the cluster in its colour. Also sets the title and icon of the page. */
function Brand() {
  const { server } = useContext(Visit);
  const name = server ? clusterName(server) : '';
  const wanted = server?.clusterColor ?? '';
  const colour = CSS.supports('color', wanted) ? wanted : defaultColour;
  const title = [name, t(screenLabels[route.value.screen].title), 'Meerkat']
    .filter(Boolean)
    .join(' · ');
  useEffect(() => {
    document.title = title;
    document.documentElement.style.setProperty('--cluster', colour);
    document.querySelector('link[rel=icon]')?.setAttribute('href', logoUrl(colour));
  }, [title, colour]);
  return (
    <a class="brand" href={linkTo('overview')}>
      <img src={logoUrl(colour)} width={28} height={28} alt="" />
      <span class="product">Meerkat</span>
      <strong>{name}</strong>
    </a>
  );
}
