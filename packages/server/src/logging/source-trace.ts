import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';

/**
 * Returns the stack trace of an internal error, with source files in place of the server's bundle.
 * Without a readable source map, the trace stays as it is.
 *
 * Decoding the map takes tens of megabytes and blocks the thread. Node's own support would do that
 * for harmless errors too, and scan the bundle at every start.
 */
export function sourceTrace(error: Error, bundle: URL = new URL(import.meta.url)): string {
  const trace = error.stack ?? error.message;
  if (!trace.includes(bundle.href)) return trace;
  if (last?.href !== bundle.href) last = { href: bundle.href, map: readMap(bundle) };
  return last.map === null ? trace : withSources(trace, bundle, last.map);
}

let last: { readonly href: string; readonly map: SourceMap | null } | null = null;

function readMap(bundle: URL): SourceMap | null {
  try {
    const text = readFileSync(new URL(`${bundle.href}.map`), 'utf8');
    return new SourceMap(JSON.parse(text) as SourceMapPayload);
  } catch {
    return null;
  }
}

function withSources(trace: string, bundle: URL, map: SourceMap): string {
  const [first, ...parts] = trace.split(bundle.href);
  const mapped = parts.map((part) => {
    const position = /^:(\d+):(\d+)/.exec(part);
    const entry = position && map.findEntry(Number(position[1]) - 1, Number(position[2]) - 1);
    if (position === null || entry === null || !('originalSource' in entry))
      return bundle.href + part;
    const source = new URL(entry.originalSource, bundle).href;
    const rest = part.slice(position[0].length);
    return `${source}:${entry.originalLine + 1}:${entry.originalColumn + 1}${rest}`;
  });
  return [first, ...mapped].join('');
}
