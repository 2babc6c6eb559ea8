import type { ChangeQueries } from './changes/queries.ts';
import type { ServerNotices, ServerQueries } from './channel/server-queries.ts';
import type { ClusterQueries } from './cluster/queries.ts';
import type { BackupQueries, CommandQueries } from './commands/queries.ts';
import type { IdentityQueries } from './identity/queries.ts';
import type { PastQueries } from './past/queries.ts';
import type { SessionNotices, SessionQueries } from './sessions/queries.ts';
import type { ConnectionNotices, ConnectionQueries } from './writes/queries.ts';
import type { ZnodeQueries } from './znodes/queries.ts';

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
