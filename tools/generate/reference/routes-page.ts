import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readConfigurationArguments, silentLog, startServer } from '@meerkat/server';
import { code, page, paragraph, table } from './markdown.ts';

interface Schema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

interface Body {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Operation {
  readonly summary?: string;
  readonly description?: string;
  readonly parameters: readonly { name: string; in: string; required: boolean; schema: Schema }[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

type Paths = Readonly<Record<string, Readonly<Record<string, Operation>>>>;

const introduction = `These routes are below \`/api/v1\` on the admin server. The
[HTTP API](http-api.md) explains how to sign in and use them. This page names the outer fields of
each body, and \`/api/v1/openapi.json\` also has the inner ones. The same port serves
[ZooKeeper's commands](four-letter-words.md#commands-over-http), [metrics](metrics.md) and
[probes](../guides/monitoring.md#probes).`;

const ofFlags = 'A *flag* is set by its name alone, as in `?dryRun`, or is `true` or `false`.';

/** The page of the routes of `/api/v1`. */
export async function renderRoutesPage(): Promise<string> {
  const routes = Object.entries(await describedPaths()).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) => [
      `## ${code(`${method.toUpperCase()} ${path}`)}`,
      ...partsOf(operation),
    ]),
  );
  return page('HTTP routes', 'the schemas of the routes in packages/server and packages/api', [
    paragraph(introduction),
    ofFlags,
    ...routes,
  ]);
}

/** Only a running server has all routes, so this starts one on loopback, and asks it. */
async function describedPaths(): Promise<Paths> {
  await using data = await mkdtempDisposable(join(tmpdir(), 'meerkat-routes-'));
  const { config } = readConfigurationArguments(
    ['0', data.path],
    {},
    { clientPortAddress: '127.0.0.1', 'admin.serverAddress': '127.0.0.1', 'admin.serverPort': '0' },
  );
  await using server = await startServer(config, silentLog);
  const url = await server.consoleUrl;
  if (url === null) throw new Error('Cannot describe the routes: the admin server did not start');
  const response = await fetch(new URL('/api/v1/openapi.json', url));
  return ((await response.json()) as { paths: Paths }).paths;
}

function partsOf(operation: Operation): string[] {
  const { summary, description = '', parameters, requestBody, responses } = operation;
  const body = requestBody?.content?.['application/json']?.schema;
  const inputs = [
    ...parameters.map((one) => rowOf(one.name, one.in, one.schema, one.required)),
    ...fieldsOf(body?.items ?? body).map((field) =>
      rowOf(field.name, 'body', field.schema, field.isRequired),
    ),
  ];
  const answers = Object.entries(responses)
    .map(([status, body]) => [status, contentOf(body)])
    .filter(([status, content]) => status !== 'default' && content !== '')
    .map(([status, content]) => `The answer ${status} has ${content}.`);
  const bodyTypes = Object.keys(requestBody?.content ?? {});
  const list = body?.items === undefined ? '' : ', and is a list of objects with these fields';
  const request = requestBody && `The body has the type ${either(bodyTypes)}${list}.`;
  return [
    paragraph(`${summary ?? ''}. ${description}`),
    table(['Name', 'Place', 'Type', 'Meaning'], inputs),
    paragraph([request ?? '', ...answers].join(' ')),
  ];
}

function rowOf(name: string, place: string, schema: Schema, isRequired: boolean): string[] {
  const fallback = 'default' in schema ? `; default ${code(String(schema.default))}` : '';
  const note = fallback || (isRequired ? '; required' : '');
  return [code(name), place, typeOf(schema) + note, schema.description ?? ''];
}

function typeOf(schema: Schema): string {
  const values = 'const' in schema ? [schema.const] : schema.enum;
  if (values?.join() === ',true,false') return 'flag';
  if (values !== undefined) return either(values.map(String));
  if (schema.anyOf !== undefined) return [...new Set(schema.anyOf.map(typeOf))].join(' or ');
  if (schema.items !== undefined) return `list of ${typeOf(schema.items)}`;
  return [schema.type ?? 'object'].flat().join(' or ');
}

/** The outer fields of a body. A field of one alternative is not required for the whole body. */
function fieldsOf(body: Schema = {}): { name: string; schema: Schema; isRequired: boolean }[] {
  const { properties = {}, required = [], allOf = [], anyOf = [] } = body;
  const fields = [
    ...Object.entries(properties).map(([name, schema]) => {
      return { name, schema, isRequired: required.includes(name) };
    }),
    ...allOf.flatMap((part) => fieldsOf(part)),
    ...anyOf.flatMap((part) => fieldsOf(part)).map((field) => ({ ...field, isRequired: false })),
  ];
  return fields.filter(({ name }, at) => fields.findIndex((other) => other.name === name) === at);
}

function contentOf({ content }: Body): string {
  if (content === undefined) return 'no body';
  const forms = Object.entries(content).map(([type, { schema }]) => {
    const names = fieldsOf(schema).map(({ name }) => name);
    return names.length === 0 ? `the type ${code(type)}` : `JSON with ${code(...names)}`;
  });
  return forms.join(', or ');
}

function either(names: readonly string[]): string {
  return names.map((name) => code(name)).join(' or ');
}
