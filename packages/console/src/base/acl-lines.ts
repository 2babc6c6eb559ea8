import type { AclEntry } from '@meerkat/api';

/** An entry of an ACL as `scheme:id:permissions`. */
export function aclLine({ scheme, id, permissions }: AclEntry): string {
  return `${scheme}:${id}:${permissions}`;
}

/** Reads the form of {@link aclLine}; undefined for another text. */
export function parseAclLine(line: string): AclEntry | undefined {
  const [, scheme, id = '', permissions = ''] =
    /^([^:]+):(.*):([cdrwa]{0,5})$/.exec(line.trim()) ?? [];
  return scheme === undefined ? undefined : { scheme, id, permissions };
}
