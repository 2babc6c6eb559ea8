import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fastify } from 'fastify';
import type { SchemaTypes } from './api.ts';
import { openApiRoute } from './open-api.ts';

test('the description has the parameters, bodies and responses of a route', async () => {
  const app = fastify().withTypeProvider<SchemaTypes>();
  const text = { type: 'string' };
  const schema = {
    summary: 'Sets data',
    querystring: { type: 'object', properties: { mode: text }, required: ['mode'] },
    body: text,
    consumes: ['application/octet-stream'],
    response: { 204: { type: 'null' } },
  };
  openApiRoute(app, '1.0');
  app.put('/znodes/*', { schema }, () => null);
  const { paths } = (await app.inject('/openapi.json')).json<{ paths: Record<string, object> }>();
  const error = { 'application/json': { schema: { $ref: '#/components/schemas/Error' } } };
  assert.deepEqual(paths['/znodes/{path}'], {
    put: {
      summary: 'Sets data',
      parameters: [
        { name: 'path', in: 'path', required: true, schema: text },
        { name: 'mode', in: 'query', required: true, schema: text },
      ],
      requestBody: {
        required: true,
        content: { 'application/octet-stream': {}, 'application/json': { schema: text } },
      },
      responses: {
        204: { description: 'No Content' },
        default: { description: 'A failure', content: error },
      },
    },
  });
});
