import type { ClusterQueries } from './cluster-queries.ts';
import type { ServerNotices, ServerQueries } from './server-queries.ts';

/** All queries of the admin thread to the main thread. Arguments and results are copied. */
export interface Queries extends ServerQueries, ClusterQueries {}

/** All messages that the main thread sends by itself, with their payloads. */
export interface Notices extends ServerNotices {}
