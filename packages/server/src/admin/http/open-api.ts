import { STATUS_CODES } from 'node:http';
import { ErrorBody } from '@meerkat/api';
import type { FastifySchema } from 'fastify';
import type { Api } from './api.ts';

/**
 * Adds `/openapi.json`, which describes the routes that are added to `api` afterwards.
 * `@fastify/swagger` omits bodies without a schema, and describes a route with several content
 * types wrongly.
 */
export function openApiRoute(api: Api, version: string): void {
  const paths: Record<string, Record<string, object>> = {};
  api.addHook('onRoute', ({ method, url, schema = {} }) => {
    const path = url
      .slice(api.prefix.length)
      .replace('*', '{path}')
      .replace(/:(\w+)/g, '{$1}');
    for (const name of [method].flat().filter((each) => each !== 'HEAD')) {
      paths[path] = { ...paths[path], [name.toLowerCase()]: operation(path, schema) };
    }
  });
  api.get('/openapi.json', { schema: { summary: 'This description' } }, () => ({
    openapi: '3.1.0',
    info: { title: 'Meerkat', version },
    servers: [{ url: api.prefix }],
    security: [{}, { credential: [] }],
    paths,
    components: { schemas: { Error: ErrorBody }, securitySchemes: { credential } },
  }));
}

const credential = {
  type: 'apiKey',
  in: 'header',
  name: 'Authorization',
  description: 'A scheme and its credential: `digest user:password`',
};

const failure = {
  description: 'A failure',
  content: content({ $ref: '#/components/schemas/Error' }),
};

/** The parts of a schema that OpenAPI has in other places. */
interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly description?: string;
  /** Fastify's form for a schema for each content type. */
  readonly content?: object;
}

function operation(path: string, schema: FastifySchema): object {
  const { summary, description, body, consumes, produces } = schema;
  const responses = Object.entries(schema.response ?? { 200: undefined }).map(
    ([status, result]): [string, object] => [
      status,
      {
        description: STATUS_CODES[status] ?? status,
        content: status === '204' ? undefined : content(result, status === '200' ? produces : []),
      },
    ],
  );
  const hasBody = body !== undefined || consumes !== undefined;
  return {
    summary,
    description,
    parameters: [
      ...pathParameters(path, schema.params ?? {}),
      ...parameters('query', schema.querystring ?? {}),
      ...parameters('header', schema.headers ?? {}),
    ],
    requestBody: hasBody ? { required: true, content: content(body, consumes) } : undefined,
    responses: { ...Object.fromEntries(responses), default: failure },
  };
}

function pathParameters(path: string, { properties = {} }: Schema): object[] {
  return [...path.matchAll(/\{(\w+)\}/g)].map(([, name = '']) => ({
    name,
    in: 'path',
    required: true,
    schema: properties[name] ?? properties['*'] ?? { type: 'string' },
  }));
}

function parameters(place: string, { properties = {}, required = [] }: Schema): object[] {
  return Object.entries(properties).map(([name, schema]) => ({
    name,
    in: place,
    required: required.includes(name),
    description: schema.description,
    schema,
  }));
}

function content(schema: unknown, otherTypes: readonly string[] = []): object {
  const others = Object.fromEntries(otherTypes.map((type) => [type, {}]));
  if (schema === undefined) return others;
  return { ...others, ...((schema as Schema).content ?? { 'application/json': { schema } }) };
}
