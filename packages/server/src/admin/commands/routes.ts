import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { ApiError } from '../base/api-error.ts';
import { jackson } from '../base/jackson.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import type { Identities } from '../identity/identities.ts';
import { requireWriter } from '../identity/require-writer.ts';
import { wordNames } from './command.ts';
import { type Command, commandTable } from './command-table.ts';
import { readFileFigures, unknownFileFigures } from './file-figures.ts';
import { type CommandCall, operatorCommands } from './operator-commands.ts';

/**
 * Adds the commands of ZooKeeper's AdminServer. As there, an unknown command and a server that does
 * not serve have the status 200, with a text in `error`.
 *
 * @param scope a scope of their own, because they read their bodies themselves
 */
export function commandRoutes(scope: Api, admin: Admin, identities: Identities): void {
  const { commandPath } = admin.settings;
  scope.removeAllContentTypeParsers();
  scope.addContentTypeParser('*', (_request, _body, done) => done(null));
  const index = commandTable
    .map(({ name }) => `<a href="${commandPath}/${name}">${name}</a>\n<br/>\n`)
    .join('');
  for (const path of [commandPath, `${commandPath}/`]) {
    scope.get(path, (_request, reply) => reply.type('text/html').send(index));
  }
  scope.route<{ Params: { name: string } }>({
    method: ['GET', 'POST'],
    url: `${commandPath}/:name`,
    async handler(request, reply) {
      const { name } = request.params;
      const command = commandTable.find((row) => row.name === name || row.aliases?.includes(name));
      reply.type('application/json');
      if (command === undefined) return failure(name, `Unknown command: ${name}`);
      try {
        checkRequest(command, request, reply);
        const query = new URL(request.url, 'http://localhost').searchParams;
        // Like Java, the others ignore `Authorization`, which may be meant for a proxy.
        const needsIdentity = command.showsPaths ?? command.name in operatorCommands;
        const visitor = needsIdentity ? await identities.identify(request) : request.visitor;
        return await run(command, { admin, request: request.raw, reply, query, visitor });
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        const isNotServing = error.code === 'NOTSERVING';
        // A script must not take the text of an error for its backup.
        reply.code(isNotServing && !(command.name in operatorCommands) ? 200 : error.status);
        if (request.method === 'POST') reply.header('Connection', 'close');
        return failure(name, isNotServing ? notServing : `${error.message} ${error.hint}`);
      }
    },
  });
}

/** Adds the four-letter words to the API. */
export function wordRoutes(api: Api, admin: Admin): void {
  const word = {
    summary: 'The answer to a four-letter word',
    params: Type.Object({ word: Type.Enum(wordNames) }),
    response: { 200: Type.Object({ text: Type.String() }) },
  };
  api.get('/words/:word', { schema: word }, async ({ params }) => ({
    text: await text(admin.main.parts('word', params.word)),
  }));

  const reset = {
    summary: 'Resets the statistics of this server and of its connections',
    body: Type.Object({}),
    response: { 204: Type.Null() },
  };
  api.post('/statistics/reset', { schema: reset }, async (request, reply) => {
    await requireWriter(admin, request);
    await admin.main.ask('resetStatistics', request.visitor);
    return reply.code(204).send(null);
  });
}

const notServing = 'This ZooKeeper instance is not currently serving requests';

function checkRequest(command: Command, request: FastifyRequest, reply: FastifyReply): void {
  const { name, method = 'GET' } = command;
  const { headers } = request;
  if ((request.method === 'POST') !== (method === 'POST')) {
    reply.header('Allow', method);
    throw new ApiError('BADMETHOD', `${name} does not accept ${request.method}.`, `Use ${method}.`);
  }
  if (
    command.hasEffect &&
    (headers['accept-language'] ?? headers['sec-fetch-site']) !== undefined
  ) {
    throw new ApiError(
      'FORBIDDEN',
      `${name} is not run for browsers, because every web page could send this request.`,
      'Use curl, or another client that does not send Accept-Language.',
    );
  }
  if (name in operatorCommands && headers.authorization === undefined) {
    throw new ApiError(
      'NOTSIGNEDIN',
      `${name} needs a credential.`,
      "Add the header 'Authorization: digest user:password'.",
    );
  }
}

async function run({ name, readsFiles }: Command, call: CommandCall): Promise<Buffer | Readable> {
  if (name === 'snapshot' || name === 'restore' || name === 'shed_connections') {
    return await operatorCommands[name](call);
  }
  const { admin, visitor, query } = call;
  const isRecovered = admin.health.state !== 'recovering';
  const files = readsFiles && isRecovered ? readFileFigures(admin.settings) : unknownFileFigures;
  const traceMask = query.get('traceMask');
  return await bodyOf(admin.main.parts('command', name, { visitor, traceMask, files }));
}

/** Returns a short answer as a whole, so that it has a length, and a long one as a stream. */
async function bodyOf(parts: AsyncGenerator<string, void>): Promise<Buffer | Readable> {
  const first = (await parts.next()).value ?? '';
  const second = await parts.next();
  if (second.done === true) return Buffer.from(first);
  const stream = Readable.from(parts, { objectMode: false });
  stream.unshift(first + second.value);
  return stream;
}

function failure(command: string, error: string): Buffer {
  return Buffer.from([...jackson({ command, error })].join(''));
}
