import { ChangeAuthors } from './changes/change-authors.ts';
import { CommittedLog } from './changes/committed-log.ts';
import { changeRoutes } from './changes/routes.ts';
import { ClusterRoutes } from './cluster/routes.ts';
import { commandRoutes, wordRoutes } from './commands/routes.ts';
import { EnsembleCosts } from './costs/ensemble-costs.ts';
import { costRoutes } from './costs/routes.ts';
import type { Api } from './http/api.ts';
import { consoleRoutes } from './http/console-routes.ts';
import { createApp } from './http/create-app.ts';
import { Jobs } from './http/jobs.ts';
import { openApiRoute } from './http/open-api.ts';
import { Identities } from './identity/identities.ts';
import { signInRoutes } from './identity/routes.ts';
import { lockRoutes } from './locks/routes.ts';
import { historyRoute, metricsRoute } from './metrics/routes.ts';
import { PastThread } from './past/past-thread.ts';
import { pastRoutes } from './past/routes.ts';
import { UndoRoutes } from './past/undo-routes.ts';
import { ruleRoutes } from './rules/routes.ts';
import type { Services } from './services.ts';
import { EndedSessions } from './sessions/ended-sessions.ts';
import { OpenSessions } from './sessions/open-sessions.ts';
import { sessionRoutes } from './sessions/routes.ts';
import { SessionLists } from './sessions/session-lists.ts';
import { writeRoutes } from './writes/routes.ts';
import { SubtreeRoutes } from './writes/subtree-routes.ts';
import { WriteSessions } from './writes/write-sessions.ts';
import { readRoutes } from './znodes/routes.ts';
import { TreeReader } from './znodes/tree-reader.ts';

/** Creates the application with all routes. */
export async function createRoutes(services: Services): Promise<Api> {
  const { admin, others } = services;
  const identities = new Identities(admin);
  const sessions = new WriteSessions(admin, identities);
  const jobs = new Jobs();
  const tree = new TreeReader(admin.main, admin.settings.memoryLimitBytes);
  const log = new CommittedLog(admin.settings, () => admin.main.ask('logHead'));
  const past = new PastThread(admin);
  const open = new OpenSessions(admin.main, services.sessions, others);
  const authors = new ChangeAuthors(admin.settings.dataLogDir, services.sessions, others);
  const ended = new EndedSessions(admin, services.sessions, others);
  const root = createApp(admin.log);
  consoleRoutes(root);
  const costs = new EnsembleCosts(admin.main, others, open);
  const cluster = new ClusterRoutes(admin, services.samples, others, {
    costs,
    asServer: (work) => sessions.run(null, work),
  });
  cluster.addProbe(root);
  metricsRoute(root, admin, services.samples);
  const addApi = async (api: Api): Promise<void> => {
    endWithVisitor(api);
    openApiRoute(api, admin.settings.version);
    cluster.addApi(api);
    historyRoute(api, services.samples, others, admin.settings.serverId);
    signInRoutes(api, admin, identities);
    wordRoutes(api, admin);
    jobs.add(api);
    readRoutes(api, admin, tree, jobs);
    writeRoutes(api, admin, sessions);
    new SubtreeRoutes(admin, { reader: tree, sessions, jobs }).add(api);
    changeRoutes(api, admin, log, authors, (...args) => past.ask('pastData', ...args));
    pastRoutes(api, admin, log, past, tree);
    new UndoRoutes(admin, { log, past, authors, sessions, jobs }).add(api);
    sessionRoutes(api, admin, new SessionLists(admin.main, open, ended));
    costRoutes(api, costs);
    ruleRoutes(api, admin, sessions, others, open);
    lockRoutes(api, admin.main, open, log);
  };
  await root.register(addApi, { prefix: '/api/v1' });
  await root.register(async (scope: Api) => commandRoutes(scope, admin, identities));
  await root.ready();
  return root;
}

/**
 * Ends a request when its visitor closes its side of the connection. Otherwise a quiet event stream
 * or a long search would keep its slot, since only a write shows that the visitor has left.
 */
function endWithVisitor(api: Api): void {
  api.addHook('onRequest', ({ socket }, reply, done) => {
    const end = (): void => void socket.end();
    if (socket.readableEnded) end();
    socket.once('end', end);
    reply.raw.once('close', () => socket.off('end', end));
    done();
  });
}
