import type { AclEntry, Znode, ZnodeAcl } from '@meerkat/api';
import { namesText, paragraph } from '@meerkat/api/text';
import { znodeUrl } from '../data/request.ts';
import { type Query, useQuery } from '../data/use-query.ts';
import { language, t } from '../language/translate.ts';
import { Icon } from '../widgets/icon.tsx';
import { Status } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { Prose } from '../widgets/values.tsx';

const rights = [
  ['r', 'read'],
  ['w', 'write'],
  ['c', 'create children'],
  ['d', 'delete children'],
  ['a', 'set ACL'],
] as const;

/** Reads the ACL of `znode`. It has no data while the answer is that of an earlier or later ACL. */
export function useAcl(znode: Znode | undefined): Query<ZnodeAcl> {
  const keyOf = (of: Znode | ZnodeAcl | undefined) => `${of?.stat.czxid} ${of?.stat.aversion}`;
  const url = znode && znodeUrl(znode.path, { acl: true });
  const query = useQuery<ZnodeAcl>(url, undefined, keyOf(znode));
  return keyOf(query.data) === keyOf(znode) ? query : { ...query, data: undefined };
}

/** An ACL in words: "Anyone can read. digest:ops can do everything." */
export function AclSummary({ acl }: { acl: readonly AclEntry[] }) {
  return (
    <p class="status muted neutral">
      <Icon name="user" />
      <span>
        <Prose text={paragraph(acl.map(sentence), language.value)} />
      </span>
    </p>
  );
}

/** An ACL with a column for each permission. */
export function AclTable({ acl }: { acl: readonly AclEntry[] }) {
  const columns = rights.map(
    ([letter, text]): Column<AclEntry> => ({
      title: t(text),
      cell: ({ permissions }) =>
        permissions.includes(letter) ? (
          <Status tone="ok">{t('yes')}</Status>
        ) : (
          <span class="muted">{t('no')}</span>
        ),
    }),
  );
  columns.unshift({
    title: t('Identity'),
    kind: 'wide',
    cell: (entry) => <code>{identity(entry)}</code>,
  });
  return (
    <div class="card">
      <Table label={t('ACL')} columns={columns} rows={acl} keyOf={(entry) => acl.indexOf(entry)} />
    </div>
  );
}

function sentence(entry: AclEntry): string {
  const name = entry.scheme === 'world' ? t('Anyone') : `\`${identity(entry)}\``;
  const granted = rights
    .filter(([letter]) => entry.permissions.includes(letter))
    .map(([, text]) => t(text));
  if (granted.length === 0) return t('{name} gets no permission.', { name });
  if (granted.length === rights.length) return t('{name} can do everything.', { name });
  return t('{name} can {rights}.', { name, rights: namesText(granted, language.value) });
}

function identity({ scheme, id }: AclEntry): string {
  return `${scheme}:${scheme === 'digest' ? id.split(':')[0] : id}`;
}
