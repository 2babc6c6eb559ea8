import type { AdminContext } from '../access/admin-context.ts';
import type { JsonObject } from '../base/jackson.ts';
import type { CommandInput } from './queries.ts';

/** Runs a command of ZooKeeper's AdminServer, and returns its fields in Java's order. */
export type Command = (context: AdminContext, input: CommandInput) => JsonObject;
