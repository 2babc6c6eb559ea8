import type { CommandInput, JsonObject } from '@meerkat/admin';
import type { AdminContext } from '../base/admin-context.ts';

/** Runs a command of ZooKeeper's AdminServer, and returns its fields in Java's order. */
export type Command = (context: AdminContext, input: CommandInput) => JsonObject;
