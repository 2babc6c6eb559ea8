/**
 * Copies `text` to the clipboard, and returns whether the browser allowed it. `navigator.clipboard`
 * is not used, because pages that are served over plain HTTP lack it.
 */
export function copy(text: string): boolean {
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', fill);
  const isCopied = document.execCommand('copy');
  document.removeEventListener('copy', fill);
  return isCopied;
}
