import type { Cluster, ServerLabel, SignInState } from '@meerkat/api';
import { useErrorBoundary, useLayoutEffect } from 'preact/hooks';
import { setServerTime } from './base/clock.ts';
import { limits } from './base/limits.ts';
import { route } from './base/navigation.ts';
import { useStore } from './base/store.ts';
import { ChangesScreen } from './changes/changes-screen.tsx';
import { UndoDialog } from './changes/undo-dialog.tsx';
import { ClientsScreen } from './clients/clients-screen.tsx';
import { Visit } from './data/access.ts';
import { undoTarget } from './data/undo-target.ts';
import { type Query, useQuery } from './data/use-query.ts';
import { Frame } from './frame/frame.tsx';
import { language, t } from './language/translate.ts';
import { LocksScreen } from './locks/locks-screen.tsx';
import { MemberScreen } from './member/member-screen.tsx';
import { OverviewScreen } from './overview/overview-screen.tsx';
import { TreeScreen } from './tree/tree-screen.tsx';
import { LateOutcomeDialog } from './widgets/dialog.tsx';
import { Loaded } from './widgets/loaded.tsx';
import { Notice } from './widgets/status.tsx';

/** The console. Everything is rendered again when the route or the language changes. */
export function App() {
  useStore(language);
  const { screen } = useStore(route);
  const cluster = useQuery<Cluster>('/cluster', limits.refreshMs);
  const server = useQuery<ServerLabel>('/server', limits.slowRefreshMs).data;
  const visitor = useQuery<SignInState>('/sign-in', limits.slowRefreshMs).data;
  useLayoutEffect(() => cluster.data && setServerTime(cluster.data.nowMs), [cluster.data]);
  return (
    <Visit value={{ server, visitor }}>
      <Frame cluster={cluster}>
        <CurrentScreen key={screen} cluster={cluster} />
      </Frame>
      <LateOutcomeDialog />
      <OpenUndo />
    </Visit>
  );
}

function OpenUndo() {
  const target = useStore(undoTarget);
  const close = () => undoTarget.set(undefined);
  // Like the dialogs of a screen, it ends when the user leaves that.
  useLayoutEffect(() => close, [route.value.screen]);
  return target ? <UndoDialog key={target} target={target} onClose={close} /> : null;
}

function CurrentScreen({ cluster }: { cluster: Query<Cluster> }) {
  const error: unknown = useErrorBoundary(reportError)[0];
  if (error) {
    return (
      <Notice tone="critical" isAlert>
        {t('Cannot show this screen. The member may have been upgraded: reload the page.')}
      </Notice>
    );
  }
  switch (route.value.screen) {
    case 'overview':
      return <Loaded query={cluster}>{(data) => <OverviewScreen cluster={data} />}</Loaded>;
    case 'tree':
      return <TreeScreen />;
    case 'locks':
      return <LocksScreen />;
    case 'clients':
      return <ClientsScreen />;
    case 'changes':
      return <ChangesScreen />;
    case 'member':
      return <Loaded query={cluster}>{(data) => <MemberScreen cluster={data} />}</Loaded>;
  }
}
