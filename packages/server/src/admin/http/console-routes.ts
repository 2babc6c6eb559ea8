import { ApiError } from '../base/api-error.ts';
import { consoleSite, playgroundSite, type StaticSite } from '../static/index.ts';
import type { Api } from './api.ts';

/** Adds the console at `/ui/`, the playground at `/ui/playground/`, and the redirects to them. */
export function consoleRoutes(root: Api): void {
  // Relative, because a proxy may add a prefix.
  const redirects = { '/': 'ui/', '/ui': 'ui/', '/ui/playground': 'playground/' };
  for (const [path, target] of Object.entries(redirects)) {
    root.get(path, (_request, reply) => reply.type('text/plain').redirect(target));
  }
  siteRoute(root, '/ui/', 'console', consoleSite());
  siteRoute(root, '/ui/playground/', 'playground', playgroundSite());
}

function siteRoute(root: Api, path: string, title: string, site: StaticSite): void {
  root.get<{ Params: { '*': string } }>(`${path}*`, async ({ params, headers }, reply) => {
    const name = params['*'] || 'index.html';
    const response = await site.respond(name, headers);
    if (response === undefined) {
      throw new ApiError(
        'NOTFOUND',
        `The ${title} has no file ${name}.`,
        `Open ${path}. In a clone of the repository, npm run build creates the files.`,
      );
    }
    return reply.code(response.status).headers(response.headers).send(response.body);
  });
}
