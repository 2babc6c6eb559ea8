const rows = [
  {
    name: 'configuration',
    aliases: ['conf', 'config'],
    summary: 'Shows the ports, directories and timeouts of the server.',
  },
  {
    name: 'connection_stat_reset',
    aliases: ['crst'],
    hasEffect: true,
    summary: 'Resets the statistics of all connections.',
  },
  {
    name: 'connections',
    aliases: ['cons'],
    summary: 'Lists the connections, with their sessions, packets and latencies.',
  },
  { name: 'dirs', readsFiles: true, summary: 'Shows the sizes of the data directories in bytes.' },
  {
    name: 'dump',
    showsPaths: true,
    summary:
      'Lists the ephemeral znodes of each session. A leader or a standalone server adds when the sessions expire.',
  },
  {
    name: 'environment',
    aliases: ['env', 'envi'],
    summary: 'Describes the machine and the process.',
  },
  { name: 'get_trace_mask', aliases: ['gtmk'], summary: 'Shows the trace mask.' },
  {
    name: 'hash',
    summary: 'Lists recent digests of the tree with their zxids, by which members can be compared.',
  },
  {
    name: 'initial_configuration',
    aliases: ['icfg'],
    summary: 'Shows the configuration with which the server has started, without secrets.',
  },
  {
    name: 'is_read_only',
    aliases: ['isro'],
    summary: 'Tells whether the server is in read-only mode.',
  },
  {
    name: 'last_snapshot',
    aliases: ['lsnp'],
    readsFiles: true,
    summary: 'Shows the zxid and the time of the newest snapshot.',
  },
  { name: 'leader', aliases: ['lead'], summary: 'Names the leader.' },
  { name: 'monitor', aliases: ['mntr'], summary: 'Shows the metrics of the server.' },
  {
    name: 'observer_connection_stat_reset',
    aliases: ['orst'],
    hasEffect: true,
    summary: 'Resets the statistics of the connected observers.',
  },
  {
    name: 'observers',
    aliases: ['obsr'],
    summary: 'Lists the observers that are connected to this member.',
  },
  {
    name: 'restore',
    aliases: ['rest'],
    method: 'POST',
    summary: 'Replaces the data with the snapshot in the body of the request.',
  },
  { name: 'ruok', summary: 'Answers if the server runs, even while it serves no clients.' },
  {
    name: 'server_stats',
    aliases: ['srvr'],
    readsFiles: true,
    summary: 'Shows the version, role, last zxid, latencies and counts of the server.',
  },
  {
    name: 'set_trace_mask',
    aliases: ['stmk'],
    hasEffect: true,
    summary: 'Sets the trace mask, which has no effect on the log.',
  },
  {
    name: 'shed_connections',
    aliases: ['shed'],
    method: 'POST',
    summary: 'Closes a share of the connections, as in `{"percentage": 25}`. Their sessions stay.',
  },
  {
    name: 'snapshot',
    aliases: ['snap'],
    summary: 'Takes a snapshot, and sends it unless the query has `streaming=false`.',
  },
  {
    name: 'stat_reset',
    aliases: ['srst'],
    hasEffect: true,
    summary: 'Resets the statistics of the server.',
  },
  {
    name: 'stats',
    aliases: ['stat'],
    readsFiles: true,
    summary: 'Shows the statistics of the server, and a short list of its connections.',
  },
  {
    name: 'system_properties',
    aliases: ['sysp'],
    summary: 'Describes the operating system, the user and Node.js.',
  },
  { name: 'voting_view', summary: 'Lists the voters with their addresses.' },
  {
    name: 'watch_summary',
    aliases: ['wchs'],
    summary: 'Counts the watches, the watched paths and the watching connections.',
  },
  {
    name: 'watches',
    aliases: ['wchc'],
    showsPaths: true,
    summary: 'Lists the watched paths of each session.',
  },
  {
    name: 'watches_by_path',
    aliases: ['wchp'],
    showsPaths: true,
    summary: 'Lists the sessions that watch each path.',
  },
  {
    name: 'zabstate',
    summary: 'Shows whether the member elects, synchronises or broadcasts, and its last zxid.',
  },
] as const;

/** All commands of ZooKeeper's AdminServer (`Commands.java`), in the order of its index. */
export const commandTable: readonly Command[] = rows;

/** A row of `commandTable`. */
export interface Command {
  readonly name: (typeof rows)[number]['name'];
  readonly aliases?: readonly string[];
  /** What it does, for the manual. That also describes the four-letter word of the same name. */
  readonly summary: string;
  /** Default: GET. */
  readonly method?: 'POST';
  /** Whether it changes something by a GET without a credential, which any web page can send. */
  readonly hasEffect?: true;
  /** Whether it needs an identity if clients do. */
  readonly showsPaths?: true;
  /** Whether it needs `FileFigures`. */
  readonly readsFiles?: true;
}

/** The commands that need all permissions on `/`. */
export type OperatorCommandName = 'snapshot' | 'restore' | 'shed_connections';

/** The commands that need no rights. */
export type CommandName = Exclude<Command['name'], OperatorCommandName>;
