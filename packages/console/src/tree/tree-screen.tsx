import type { PastPoint, Znode } from '@meerkat/api';
import { isInSubtree, parentOf, znodeName } from '@meerkat/protocol';
import { Fragment } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import { navigate, route } from '../base/navigation.ts';
import { normalisePath, pathsDownTo } from '../base/paths.ts';
import { linkTo, withQuery } from '../base/route.ts';
import { useShortcuts } from '../base/shortcuts.ts';
import { useStore } from '../base/store.ts';
import { Code } from '../content/code.tsx';
import { draft } from '../content/draft.ts';
import { openDialog, Visit } from '../data/access.ts';
import { znodeUrl } from '../data/request.ts';
import { useChangeCount } from '../data/use-change-count.ts';
import { useQuery } from '../data/use-query.ts';
import { t } from '../language/translate.ts';
import { Button } from '../widgets/buttons.tsx';
import { CopyButton } from '../widgets/copy-button.tsx';
import { Empty } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { ActionDialog, type DialogChoice } from './actions/action-dialog.tsx';
import { OutlineView } from './outline/outline-view.tsx';
import { PastPanel } from './past-panel.tsx';
import { TimeSlider } from './time-slider.tsx';
import { ZnodePanel } from './znode-panel.tsx';

/** The tree beside the znode that is open, now or at the time of the slider. */
export function TreeScreen() {
  const { at, path: typed = '' } = route.value.parameters;
  const path = normalisePath(typed);
  const point = useQuery<PastPoint>(at ? withQuery('/past/point', { at }) : undefined);
  useShortcuts({ Escape: () => navigate(linkTo('tree', { path: parentOf(path), at })) });
  return (
    <div class="card tree">
      <TimeSlider path={path} point={point.data} />
      {point.error ? (
        <div class="outline" />
      ) : (
        <OutlineView selected={path} at={point.data?.zxid ?? at} />
      )}
      {at ? (
        <div class="znode">
          <Breadcrumbs path={path} />
          <Loaded query={point}>
            {({ zxid }) => <PastPanel key={zxid + path} path={path} zxid={zxid} />}
          </Loaded>
        </div>
      ) : (
        <PresentZnode path={path} />
      )}
    </div>
  );
}

function PresentZnode({ path }: { path: string }) {
  const query = useQuery<Znode>(znodeUrl(path), undefined, useChangeCount(path));
  const code = query.url === znodeUrl(path) ? query.error?.body.code : undefined;
  const [opened, setOpened] = useState<{ choice: DialogChoice; znode: Znode }>();
  const close = () => setOpened(undefined);
  useEffect(() => close, [path]);
  const lost = (code === 'NONODE' && 'missing') || (code === 'NOAUTH' && 'unreadable');
  const content = () => {
    if (code === 'NONODE') return <Missing path={path} />;
    if (code === 'NOAUTH') return <Forbidden path={path} />;
    if (query.error && query.url !== znodeUrl(path)) return null;
    return (
      <Loaded query={query}>
        {(znode) => (
          <ZnodePanel
            key={znode.path}
            znode={znode}
            onOpen={(choice) => setOpened({ choice, znode })}
          />
        )}
      </Loaded>
    );
  };
  return (
    <div class="znode">
      <Breadcrumbs path={query.data?.path ?? path} />
      {content()}
      {opened?.znode.path === path && (
        <ActionDialog {...opened} present={lost || (query.data ?? opened.znode)} onClose={close} />
      )}
    </div>
  );
}

function Breadcrumbs({ path }: { path: string }) {
  const { at } = route.value.parameters;
  return (
    <div class="breadcrumbs">
      <h1 aria-label={path}>
        <span>/</span>
        {pathsDownTo(path)
          .slice(1, -1)
          .map((ancestor) => (
            <Fragment key={ancestor}>
              <a href={linkTo('tree', { path: ancestor, at })}>{znodeName(ancestor)}</a>
              <span>/</span>
            </Fragment>
          ))}
        <bdi>{znodeName(path)}</bdi>
      </h1>
      <CopyButton text={path} label={t('Copy the path')} />
    </div>
  );
}

function Missing({ path }: { path: string }) {
  const unsaved = useStore(draft);
  return (
    <div class="stack">
      <Empty
        icon="search"
        title={t('`{path}` does not exist.', { path })}
        action={
          <a class="button" href={linkTo('changes', { path })}>
            {t('Its changes')}
          </a>
        }
      >
        {t('If it was deleted, the log shows when and by which client.')}
      </Empty>
      {unsaved?.original.path === path && (
        <>
          <h2>{t('Yours')}</h2>
          <Code label={t('Yours')} text={unsaved.text} />
        </>
      )}
    </div>
  );
}

function Forbidden({ path }: { path: string }) {
  const subtrees = useContext(Visit).visitor?.subtrees;
  const title = t('You cannot read `{path}`.', { path });
  if (subtrees && !subtrees.some((root) => isInSubtree(path, root))) {
    const links = subtrees.map((root) => (
      <a key={root} class="button" href={linkTo('tree', { path: root })}>
        {root}
      </a>
    ));
    return (
      <Empty icon="locks" title={title} action={<div class="controls">{links}</div>}>
        {t('A rule confines you to your subtrees.')}
      </Empty>
    );
  }
  const actions = (
    <div class="controls">
      <Button look="primary" onClick={() => openDialog.set('signIn')}>
        {t('Sign in')}
      </Button>
      <Button onClick={() => openDialog.set('search')}>{t('Path or search')}</Button>
    </div>
  );
  return (
    <Empty icon="locks" title={title} action={actions}>
      {t(
        'Its ACL or a rule keeps you out. Sign in as another user, or open a path that you may read.',
      )}
    </Empty>
  );
}
