import { ClusterRoutes } from './cluster/cluster-routes.ts';
import type { Api } from './http/api.ts';
import { consoleRoutes } from './http/console-routes.ts';
import { createApp } from './http/create-app.ts';
import { openApiRoute } from './http/open-api.ts';
import { historyRoute, metricsRoute } from './metrics/metrics-routes.ts';
import type { Services } from './services.ts';

/** Creates the application with all routes. */
export async function createRoutes(services: Services): Promise<Api> {
  const { admin } = services;
  const root = createApp(admin.log);
  consoleRoutes(root);
  const cluster = new ClusterRoutes(admin, services.samples);
  cluster.addProbe(root);
  metricsRoute(root, admin, services.samples);
  const addApi = async (api: Api): Promise<void> => {
    openApiRoute(api, admin.settings.version);
    cluster.addApi(api);
    historyRoute(api, services.samples);
  };
  await root.register(addApi, { prefix: '/api/v1' });
  await root.ready();
  return root;
}
