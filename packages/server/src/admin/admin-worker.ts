/** The program of the admin thread. */
import type { RequestListener } from 'node:http';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import type { AdminSettings } from './base/admin-settings.ts';
import { SharedHealth } from './base/shared-health.ts';
import type { Admin } from './channel/admin.ts';
import { MainThread } from './channel/main-thread.ts';
import type { ToAdmin } from './channel/messages.ts';
import { HttpListener } from './listener/http-listener.ts';
import { Services } from './services.ts';

const channel = parentPort as MessagePort;
const settings = workerData as AdminSettings;
const health = new SharedHealth(settings.health);
const main = new MainThread((message) => channel.postMessage(message), health);
const admin: Admin = {
  settings,
  main,
  health,
  log: {
    info: (message, fields) => main.tell('log', 'info', message, fields),
    warn: (message, fields) => main.tell('log', 'warn', message, fields),
  },
};
const services = new Services(admin);

// The routes need more memory than all the rest of an idle server, and many servers only get
// probes. If they cannot be loaded, the rejection ends the thread.
let routes: Promise<RequestListener> | null = null;
const route: RequestListener = (request, response) => {
  routes ??= loadRoutes();
  void routes.then((handle) => response.destroyed || handle(request, response));
};
const listeners = settings.ports.map((port) => new HttpListener(port, admin, route));

let answerer: Promise<(question: string) => Promise<string | null>> | null = null;
main.on('memberQuestion', ({ ticket, question }) => {
  answerer ??= import('./member-questions.ts').then((code) => code.memberQuestions(services));
  void answerer
    .then((answer) => answer(question))
    .catch(() => null)
    .then((answer) => main.tell('answerMember', ticket, answer));
});

main.on(
  'formerRecord',
  unlessBusy(async () => (await import('./record/migrate-record.ts')).migrateRecord(admin)),
);
main.on(
  'usedPermit',
  unlessBusy(async (version: number) =>
    (await import('./record/end-permit.ts')).endPermit(admin, version),
  ),
);

// In a thread, `exit` ends only the thread.
main.on('close', () => void services.close().finally(() => process.exit()));
main.on('ping', () => main.tell('pong'));
channel.on('message', (message: ToAdmin) => main.onMessage(message));
main.tell('onListening', await Promise.all(listeners.map((listener) => listener.listen())));

async function loadRoutes(): Promise<RequestListener> {
  const { createRoutes } = await import('./routes.ts');
  const app = await createRoutes(services);
  return (request, response) => app.routing(request, response);
}

/** Returns a listener that ignores the repetitions of a notice while it handles one. */
function unlessBusy<Payload>(
  handle: (payload: Payload) => Promise<void>,
): (payload: Payload) => void {
  let isBusy = false;
  return (payload) => {
    if (isBusy) return;
    isBusy = true;
    void handle(payload).then(() => (isBusy = false));
  };
}
