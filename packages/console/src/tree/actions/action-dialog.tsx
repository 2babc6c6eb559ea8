import type { AclEntry } from '@meerkat/api';
import { AclDialog } from './acl-dialog.tsx';
import { CopyDialog } from './copy-dialog.tsx';
import { CreateDialog } from './create-dialog.tsx';
import { DeleteDialog } from './delete-dialog.tsx';
import { ImportDialog } from './import-dialog.tsx';
import type { ZnodeDialogProps } from './znode-dialog.tsx';

/** A dialog that the user has asked for. That of the ACL begins with the shown entries. */
export type DialogChoice =
  | { readonly name: 'create' | 'copy' | 'move' | 'import' | 'delete' }
  | { readonly name: 'acl'; readonly acl: readonly AclEntry[] };

/** The dialog of one action on a znode. */
export function ActionDialog({ choice, ...props }: ZnodeDialogProps & { choice: DialogChoice }) {
  switch (choice.name) {
    case 'acl':
      return <AclDialog {...props} acl={choice.acl} />;
    case 'create':
      return <CreateDialog {...props} />;
    case 'copy':
    case 'move':
      return <CopyDialog {...props} isMove={choice.name === 'move'} />;
    case 'import':
      return <ImportDialog {...props} />;
    case 'delete':
      return <DeleteDialog {...props} />;
  }
}
