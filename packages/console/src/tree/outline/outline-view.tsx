// biome-ignore-all lint/a11y/useSemanticElements: the rows of a table element cannot be virtual
// biome-ignore-all lint/a11y/useFocusableInteractive: the focus stays on the grid
// biome-ignore-all lint/a11y/useKeyWithClickEvents: the grid handles the keys for its rows
import { isInSubtree, parentOf, znodeName } from '@meerkat/protocol';
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { navigate, route } from '../../base/navigation.ts';
import { linkTo } from '../../base/route.ts';
import { Visit } from '../../data/access.ts';
import { formatNumber } from '../../language/format.ts';
import { t } from '../../language/translate.ts';
import { Filter } from '../../widgets/fields.tsx';
import { Icon } from '../../widgets/icon.tsx';
import { Status } from '../../widgets/status.tsx';
import { useVirtualList } from '../../widgets/use-virtual-list.ts';
import { applyKey } from './keys.ts';
import { Outline, type Row } from './outline.ts';
import { readChildren, useLoader } from './use-loader.ts';

const rowPx = 30;

/**
 * The tree of znodes, now or at the zxid `at`, in which `selected` is open. Only the visible rows
 * exist in the page.
 */
export function OutlineView({ selected, at }: { selected: string; at: string | undefined }) {
  const { outline, list, error, cursor, moveTo } = useOutline(selected, at);
  const { prefix, within } = route.value.parameters;
  const filtered =
    (prefix && within) || (outline.rowCount(selected) > 1 ? selected : parentOf(selected));
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.altKey || event.metaKey) return;
    if (event.key === 'Enter') return open(outline.rowAt(cursor));
    const next = applyKey(outline, event.key, cursor, list.rowsPerView);
    if (next === undefined) return;
    event.preventDefault();
    moveTo(next);
  };
  const rows = outline.rows(list.first, list.end).map((row, offset) => {
    const index = list.first + offset;
    const { path = '' } = row;
    const isExpanded = outline.isExpanded(path);
    const onToggle = () => {
      if (isExpanded) outline.collapse(path);
      else outline.expand(path);
      moveTo(index);
    };
    return (
      <RowView
        // The elements are reused while the list scrolls.
        key={offset}
        {...{ row, index, isExpanded, onToggle }}
        isSelected={path === selected}
        hasCursor={index === cursor}
      />
    );
  });
  return (
    <div class="outline">
      <Filter
        label={t('Filter {path} by prefix', { path: filtered })}
        parameter="prefix"
        also={{ within: filtered }}
      />
      {error && <Status tone="warning">{t('Cannot update the tree.')}</Status>}
      <div
        ref={list.ref}
        role="treegrid"
        class={error && 'stale'}
        tabIndex={0}
        aria-label={t('Znodes')}
        aria-rowcount={outline.rowCount()}
        aria-activedescendant={
          cursor >= list.first && cursor < list.end ? `row-${cursor}` : undefined
        }
        onScroll={list.onScroll}
        onKeyDown={onKeyDown}
      >
        <div role="rowgroup" style={list.style}>
          {rows}
        </div>
      </div>
    </div>
  );
}

/** The outline with its cursor, which is on the selected row until the user moves it. */
function useOutline(selected: string, at: string | undefined) {
  const { prefix = '', within = selected } = route.value.parameters;
  const zxid = useRef(at);
  const known = useRef<readonly string[]>([]);
  const subtrees = useContext(Visit).visitor?.subtrees ?? [];
  known.current = [selected, ...subtrees];
  const [outline] = useState(
    () =>
      new Outline((path, parameters) =>
        readChildren(path, { ...parameters, at: zxid.current }, known.current),
      ),
  );
  const [moved, setMoved] = useState<number>();
  const list = useVirtualList(outline.rowCount(), rowPx);
  const { load, error } = useLoader(outline, list.first, list.end);
  const selectedIndex = outline.indexOf(selected);
  useLayoutEffect(() => list.ref.current?.focus({ preventScroll: true }), []);
  useLayoutEffect(() => {
    outline.select(selected);
    outline.filter(within, prefix);
    setMoved(undefined);
    load();
  }, [selected, within, prefix]);
  useLayoutEffect(() => {
    if (zxid.current === at) return;
    zxid.current = at;
    outline.invalidate();
    load();
  }, [at]);
  useLayoutEffect(() => {
    if (selectedIndex !== undefined) list.reveal(selectedIndex);
  }, [selected, prefix, selectedIndex === undefined]);
  const moveTo = (index: number) => {
    setMoved(index);
    list.reveal(index);
    load();
  };
  const cursor = Math.min(moved ?? selectedIndex ?? 0, outline.rowCount() - 1);
  return { outline, list, error, cursor, moveTo };
}

/** Opens the znode of a row in the same tab of the panel. A filter stays while it applies. */
function open({ path }: Row): void {
  if (path === undefined) return;
  const { tab, at, prefix, within = '/' } = route.value.parameters;
  navigate(
    linkTo('tree', {
      path,
      tab,
      at,
      ...(prefix && isInSubtree(path, within) && { within, prefix }),
    }),
  );
}

interface RowProps {
  row: Row;
  index: number;
  isExpanded: boolean;
  isSelected: boolean;
  hasCursor: boolean;
  onToggle: () => void;
}

function RowView({ row, index, isExpanded, isSelected, hasCursor, onToggle }: RowProps) {
  const { path, stat } = row;
  const hasChildren = path === '/' || Boolean(stat?.numChildren ?? stat?.hasHadChildren);
  const onClick = ({ target }: MouseEvent) =>
    hasChildren && (target as Element).closest('.toggle') ? onToggle() : open(row);
  return (
    <div
      id={`row-${index}`}
      role="row"
      class={hasCursor ? 'row cursor' : 'row'}
      style={{ height: `${rowPx}px`, '--depth': row.depth }}
      aria-rowindex={index + 1}
      aria-level={row.depth + 1}
      aria-posinset={row.position + 1}
      aria-setsize={row.siblings}
      aria-expanded={hasChildren ? isExpanded : undefined}
      aria-selected={isSelected}
      onClick={onClick}
    >
      <span class="toggle" aria-hidden="true">
        {hasChildren && <Icon name="chevron" />}
      </span>
      <span role="gridcell" class="name" title={path}>
        {path === undefined ? '…' : znodeName(path) || '/'}
      </span>
      <span role="gridcell" class="remark">
        {remark(row)}
      </span>
    </div>
  );
}

function remark({ stat }: Row): string {
  if (stat === null) return t('no access');
  if (stat?.ephemeralOwner ?? stat?.isEphemeral) return t('ephemeral');
  return stat?.numChildren ? formatNumber(stat.numChildren) : '';
}
