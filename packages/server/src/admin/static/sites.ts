import { StaticSite } from './static-site.ts';

/** The files of the web console. */
export function consoleSite(): StaticSite {
  return new StaticSite('@meerkat/console/static');
}

/** The files of the playground. Its package is not published, so that of the console has them. */
export function playgroundSite(folder = '@meerkat/console/playground'): StaticSite {
  return new StaticSite(folder, {
    'Content-Security-Policy': playgroundPolicy,
    'X-Content-Type-Options': 'nosniff',
  });
}

/**
 * Unlike the console, the playground may start workers and compile the engine's WebAssembly, and
 * may not call an API: the browser keeps it away from the ensemble that serves it.
 */
const playgroundPolicy = [
  "default-src 'none'",
  "script-src 'self' 'wasm-unsafe-eval'",
  "style-src 'self'",
  "font-src 'self'",
  'img-src data:',
  "frame-ancestors 'none'",
  "base-uri 'none'",
  "form-action 'none'",
].join('; ');
