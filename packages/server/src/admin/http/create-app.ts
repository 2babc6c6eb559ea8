import { isUtf8 } from 'node:buffer';
import { Ajv, type ValidateFunction } from 'ajv';
import { type FastifyError, type FastifyReply, type FastifyRequest, fastify } from 'fastify';
import type { AdminLog } from '../base/admin-log.ts';
import { ApiError, internalError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { badContentType, binaryTypes } from '../listener/request-rules.ts';
import { jsonType, setRetryAfter } from '../listener/responses.ts';
import { visitorOf } from '../listener/visitors.ts';
import type { Api, SchemaTypes } from './api.ts';
import { limitMemory } from './memory-limits.ts';

/** Creates an application without routes. It parses bodies, and gives all errors one format. */
export function createApp(log: AdminLog): Api {
  const onError = (cause: FastifyError, request: FastifyRequest, reply: FastifyReply): void => {
    const expected = expectedError(cause, request);
    if (expected === null && !request.socket.destroyed) {
      log.warn('an HTTP request failed because of an internal error: please report it', {
        route: request.routeOptions.url,
        error: cause.stack,
      });
    }
    const error = expected ?? internalError();
    if (!reply.hasHeader('Retry-After')) setRetryAfter(reply.raw, error.status);
    reply.code(error.status).type(jsonType);
    reply.send(`${JSON.stringify(error)}\n`);
  };
  const app = fastify({
    bodyLimit: adminLimits.bodyBytesMax,
    pluginTimeout: 0,
    frameworkErrors: onError,
    // Compiling a serializer for each response would delay the first request.
    schemaController: { compilersFactory: { buildSerializer: () => () => JSON.stringify } },
  }).withTypeProvider<SchemaTypes>();
  setValidators(app);
  app.decorateRequest('visitor');
  app.addHook('onRequest', (request, _reply, done) => {
    request.visitor = visitorOf(request.raw);
    done();
  });
  limitMemory(app);
  setBodyParsers(app);
  app.setErrorHandler(onError);
  app.setNotFoundHandler((request, reply) => {
    throw missingRoute(app, request, reply);
  });
  return app;
}

/** Compiles each schema at its first use, so that the first page does not wait for all of them. */
function setValidators(app: Api): void {
  // URLs and headers have only text. In a body, coercion would turn the version null into 0.
  const options = { allowUnionTypes: true, meta: false, validateSchema: false };
  const exact = new Ajv(options);
  const coercing = new Ajv({ ...options, coerceTypes: 'array', useDefaults: true });
  app.setValidatorCompiler(({ schema, httpPart }) => {
    let validate: ValidateFunction | undefined;
    return (data: unknown) => {
      validate ??= (httpPart === 'body' ? exact : coercing).compile(schema);
      return validate(data) || { error: validate.errors ?? [] };
    };
  });
}

function setBodyParsers(app: Api): void {
  const parseJson = app.getDefaultJsonParser('error', 'error');
  const options = { parseAs: 'buffer' } as const;
  app.removeAllContentTypeParsers();
  app.addContentTypeParser([...binaryTypes], options, (_request, body, done) => done(null, body));
  app.addContentTypeParser<Buffer>('application/json', options, (request, body, done) => {
    // Decoding would replace the invalid bytes, and a write would store the result.
    if (isUtf8(body)) void parseJson(request, body.toString(), done);
    else done(new ApiError('BADARGUMENTS', 'The body is not UTF-8.', 'Encode JSON as UTF-8.'));
  });
}

/** Returns null for an internal error. */
function expectedError(error: FastifyError, request: FastifyRequest): ApiError | null {
  if (error instanceof ApiError) return error;
  const { statusCode = 500 } = error;
  if (statusCode >= 500) return null;
  if (statusCode === 415) {
    const { body, consumes } = request.routeOptions.schema ?? {};
    return badContentType(body === undefined ? consumes : undefined);
  }
  if (statusCode === 413) {
    return new ApiError(
      'TOOLARGE',
      `The body is longer than ${request.routeOptions.bodyLimit} bytes.`,
      'Send less in one request. The limit for the data of a znode is jute.maxbuffer.',
    );
  }
  return new ApiError('BADARGUMENTS', `The request is invalid: ${error.message}.`, seeDescription);
}

function missingRoute(app: Api, request: FastifyRequest, reply: FastifyReply): ApiError {
  const [url = ''] = request.url.split('?', 1);
  const allowed = ['GET', 'PUT', 'POST', 'DELETE']
    .filter((method) => app.findRoute({ method, url }) !== null)
    .join(', ');
  if (allowed === '') return new ApiError('NOTFOUND', `There is no ${url}.`, seeDescription);
  reply.header('Allow', allowed);
  return new ApiError('BADMETHOD', `${url} does not accept ${request.method}.`, `Use ${allowed}.`);
}

const seeDescription = '/api/v1/openapi.json describes all requests.';
