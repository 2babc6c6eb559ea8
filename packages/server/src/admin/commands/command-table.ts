const rows = [
  { name: 'configuration', aliases: ['conf', 'config'] },
  { name: 'connection_stat_reset', aliases: ['crst'], hasEffect: true },
  { name: 'connections', aliases: ['cons'] },
  { name: 'dirs', readsFiles: true },
  { name: 'dump', showsPaths: true },
  { name: 'environment', aliases: ['env', 'envi'] },
  { name: 'get_trace_mask', aliases: ['gtmk'] },
  { name: 'hash' },
  { name: 'initial_configuration', aliases: ['icfg'] },
  { name: 'is_read_only', aliases: ['isro'] },
  { name: 'last_snapshot', aliases: ['lsnp'], readsFiles: true },
  { name: 'leader', aliases: ['lead'] },
  { name: 'monitor', aliases: ['mntr'] },
  { name: 'observer_connection_stat_reset', aliases: ['orst'], hasEffect: true },
  { name: 'observers', aliases: ['obsr'] },
  { name: 'restore', aliases: ['rest'], method: 'POST' },
  { name: 'ruok' },
  { name: 'server_stats', aliases: ['srvr'], readsFiles: true },
  { name: 'set_trace_mask', aliases: ['stmk'], hasEffect: true },
  { name: 'shed_connections', aliases: ['shed'], method: 'POST' },
  { name: 'snapshot', aliases: ['snap'] },
  { name: 'stat_reset', aliases: ['srst'], hasEffect: true },
  { name: 'stats', aliases: ['stat'], readsFiles: true },
  { name: 'system_properties', aliases: ['sysp'] },
  { name: 'voting_view' },
  { name: 'watch_summary', aliases: ['wchs'] },
  { name: 'watches', aliases: ['wchc'], showsPaths: true },
  { name: 'watches_by_path', aliases: ['wchp'], showsPaths: true },
  { name: 'zabstate' },
] as const;

/** All commands of ZooKeeper's AdminServer (`Commands.java`), in the order of its index. */
export const commandTable: readonly Command[] = rows;

/** A row of `commandTable`. */
export interface Command {
  readonly name: (typeof rows)[number]['name'];
  readonly aliases?: readonly string[];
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
