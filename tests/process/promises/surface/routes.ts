/** The parts of a JSON Schema that have facts. */
interface Schema {
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

interface Body {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Operation {
  readonly parameters: readonly { name: string; in: string; required: boolean; schema: Schema }[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

/** The document `/api/v1/openapi.json`. */
export interface OpenApi {
  readonly servers: readonly [{ readonly url: string }];
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

/** The facts of the HTTP API: routes, parameters, and the fields of requests and responses. */
export function routeFacts({ servers: [{ url }], paths, components }: OpenApi): string[] {
  return [
    ...Object.entries(components.schemas).flatMap(([name, schema]) =>
      schemaFacts(`route ${url} ${name}`, schema, 'gives'),
    ),
    ...Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).flatMap(([method, operation]) =>
        operationFacts(`route ${url}${path} ${method.toUpperCase()}`, operation),
      ),
    ),
  ];
}

function operationFacts(place: string, operation: Operation): string[] {
  const { parameters, requestBody = {}, responses } = operation;
  const required = parameters.filter((parameter) => parameter.required).map(({ name }) => name);
  return [
    place,
    requirement(place, 'parameters', required),
    ...parameters.flatMap((it) => schemaFacts(`${place} ${it.in}.${it.name}`, it.schema, 'takes')),
    ...bodyFacts(`${place} body`, requestBody, 'takes'),
    ...Object.entries(responses).flatMap(([status, body]) =>
      status === 'default'
        ? []
        : [`${place} ${status}`, ...bodyFacts(`${place} ${status}`, body, 'gives')],
    ),
  ];
}

function bodyFacts(place: string, { content = {} }: Body, direction: string): string[] {
  return Object.entries(content).flatMap(([type, { schema = {} }]) => [
    `${place} ${direction} ${type}`,
    ...schemaFacts(place, schema, direction),
  ]);
}

function schemaFacts(
  place: string,
  schema: Schema,
  direction: string,
  isOptional = false,
): string[] {
  const { anyOf = [], oneOf = [], allOf = [], properties = {}, required = [], items } = schema;
  const values = 'const' in schema ? [schema.const] : schema.enum;
  const types = values?.map((value) => JSON.stringify(value)) ?? [schema.type ?? []].flat();
  const members = [...anyOf, ...oneOf, ...allOf];
  const isNullable = [schema, ...members].some(({ type }) => [type].flat().includes('null'));
  const mayLack = direction === 'gives' && (isOptional || isNullable);
  return [
    ...types
      .filter((type) => !(mayLack && type === 'null'))
      .map((type) => `${place} ${direction} ${type}${mayLack ? ' or nothing' : ''}`),
    ...members.flatMap((member) => schemaFacts(place, member, direction, mayLack)),
    ...(items === undefined ? [] : schemaFacts(`${place}[]`, items, direction)),
    ...Object.entries(properties).flatMap(([name, property]) =>
      schemaFacts(`${place}.${name}`, property, direction, !required.includes(name)),
    ),
    ...(direction === 'takes' && 'properties' in schema
      ? [requirement(place, 'members', required)]
      : []),
  ];
}

/** The fact that a request needs these parameters or members, and no others. */
function requirement(place: string, kind: string, names: readonly string[]): string {
  return `${place} requires ${kind} [${[...names].sort().join(' ')}]`;
}
