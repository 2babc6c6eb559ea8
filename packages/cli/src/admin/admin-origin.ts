/** Accepts a URL, `host:port`, or a host with the default port. Undefined for other text. */
export function adminOrigin(text: string, scheme = 'http'): string | undefined {
  const port = /:\d+$/.test(text) ? '' : ':8080';
  const full = text.includes('://') ? text : `${scheme}://${text}${port}`;
  return /^https?:/.test(full) && URL.canParse(full) ? new URL(full).origin : undefined;
}

/** Whether an origin is on this machine. */
export function isLoopbackUrl(origin: string): boolean {
  return /^https?:\/\/(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/.test(origin);
}
