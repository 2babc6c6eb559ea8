import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { FastifyBaseLogger, FastifyInstance, FastifyTypeProvider } from 'fastify';
import type { Static, TSchema } from 'typebox';
import type { Visitor } from '../base/visitor.ts';

/** Registers routes. Their schemas validate requests, type handlers and describe the API. */
export type Api = FastifyInstance<
  Server,
  IncomingMessage,
  ServerResponse,
  FastifyBaseLogger,
  SchemaTypes
>;

/** Derives the types of requests and responses from their schemas. */
export interface SchemaTypes extends FastifyTypeProvider {
  readonly validator: this['schema'] extends TSchema ? Static<this['schema']> : unknown;
  readonly serializer: this['schema'] extends TSchema ? Static<this['schema']> : unknown;
}

declare module 'fastify' {
  interface FastifyRequest {
    visitor: Visitor;
  }

  interface FastifySchema {
    /** One line for the OpenAPI description. */
    summary?: string;
    description?: string;
    /** The content types of a body that has no schema. */
    consumes?: readonly string[];
    /** The content types of a successful response besides JSON. */
    produces?: readonly string[];
  }
}
