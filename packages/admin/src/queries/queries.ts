import type { ChangeQueries } from './change-queries.ts';
import type { ClusterQueries } from './cluster-queries.ts';
import type { BackupQueries, CommandQueries } from './command-queries.ts';
import type { ConnectionNotices, ConnectionQueries } from './connection-queries.ts';
import type { IdentityQueries } from './identity-queries.ts';
import type { PastQueries } from './past-queries.ts';
import type { ServerNotices, ServerQueries } from './server-queries.ts';
import type { SessionNotices, SessionQueries } from './session-queries.ts';
import type { ZnodeQueries } from './znode-queries.ts';

/** All queries of the admin thread to the main thread. Arguments and results are copied. */
export interface Queries
  extends ServerQueries,
    BackupQueries,
    ChangeQueries,
    ClusterQueries,
    CommandQueries,
    ConnectionQueries,
    IdentityQueries,
    PastQueries,
    SessionQueries,
    ZnodeQueries {}

/** All messages that the main thread sends by itself, with their payloads. */
export interface Notices extends ServerNotices, ConnectionNotices, SessionNotices {}
