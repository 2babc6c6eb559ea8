import { znodeName } from '@meerkat/protocol';

/** Saves `content` in a file that is named after a znode. The browser never interprets it. */
export function download(path: string, extension: string, content: BlobPart): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  link.download = `${znodeName(path) || 'root'}.${extension}`;
  link.click();
  URL.revokeObjectURL(link.href);
}
