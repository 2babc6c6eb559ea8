import { conf, dirs, envi } from '../../four-letter-words/machine-words.ts';
import { mntr } from '../../four-letter-words/monitor-word.ts';
import { cons, srvr, stat } from '../../four-letter-words/status-words.ts';
import { wchs } from '../../four-letter-words/watch-words.ts';
import type { AdminContext } from '../access/admin-context.ts';
import { auditCommand, requireOperator, requireServing } from '../access/operator-actions.ts';
import { commandResponse } from '../base/jackson.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sliced, SlicedParts } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import * as clients from './client-commands.ts';
import type { Command, CommandInput, WordName } from './command.ts';
import type { CommandName } from './command-table.ts';
import * as ensemble from './ensemble-commands.ts';
import * as server from './server-commands.ts';

/** Answers the commands of ZooKeeper's AdminServer, except `snapshot` and `restore`. */
export class CommandAnswers {
  readonly #context: AdminContext;

  constructor(context: AdminContext) {
    this.#context = context;
  }

  /** The text of the whole response. */
  command(name: CommandName, input: CommandInput): SlicedParts<string> {
    const context = this.#context;
    if (!alwaysAnswered.includes(name)) requireServing(context);
    const isChange = name.endsWith('_reset') || name === 'set_trace_mask';
    if (isChange) context.access.requireUnrestricted(input.visitor);
    const payload = commands[name](context, input);
    if (isChange) {
      auditCommand(context, input.visitor, name, 'error' in payload ? 'failure' : 'success');
    }
    return inParts(commandResponse(name, payload));
  }

  /** The answer to a four-letter word. */
  word(name: WordName): SlicedParts<string> {
    const context = this.#context;
    const port = context.words.portOf('client') === null ? 'secureClient' : 'client';
    const answer = words[name](context.words, port);
    return inParts(typeof answer === 'string' ? [answer] : answer);
  }

  resetStatistics(visitor: Visitor): void {
    this.#context.access.requireUnrestricted(visitor);
    this.#context.view.resetStatistics();
    this.#context.view.resetConnectionStatistics();
    auditCommand(this.#context, visitor, 'stat_reset', 'success');
  }

  /** Closes a share of the connections of clients, and returns their number. */
  shedConnections(visitor: Visitor, percentage: number): Sliced<number> {
    requireServing(this.#context);
    requireOperator(this.#context, visitor, 'shed_connections');
    auditCommand(this.#context, visitor, 'shed_connections', 'success');
    return clients.shedConnections(this.#context, percentage);
  }
}

const words = { srvr, stat, mntr, conf, envi, cons, wchs, dirs };

/** The commands that a member without a leader answers. */
const alwaysAnswered: readonly CommandName[] = [
  'environment',
  'get_trace_mask',
  'monitor',
  'set_trace_mask',
  'system_properties',
  'zabstate',
];

const commands: Readonly<Record<CommandName, Command>> = {
  configuration: server.configuration,
  connection_stat_reset: action(({ view }) => view.resetConnectionStatistics()),
  connections: (context) => clients.connections(context, 'full'),
  dirs: (_, { files }) => ({ datadir_size: files.dataDirBytes, logdir_size: files.logDirBytes }),
  dump: clients.dump,
  environment: server.environment,
  get_trace_mask: ({ words }) => ({ tracemask: words.traceMask }),
  hash: ({ view }) => ({ digests: view.digests() }),
  initial_configuration: ({ config }) => ({ initial_configuration: config.maskedText }),
  is_read_only: ({ view }) => ({ read_only: view.state === 'read-only' }),
  last_snapshot: server.lastSnapshot,
  leader: ensemble.leader,
  monitor: server.monitor,
  observer_connection_stat_reset: action(ensemble.resetObservers),
  observers: ensemble.observers,
  ruok: () => ({}),
  server_stats: server.serverStats,
  set_trace_mask: server.setTraceMask,
  stat_reset: action(({ view }) => view.resetStatistics()),
  stats: (context, input) => ({
    ...server.serverStats(context, input),
    ...clients.connections(context, 'brief'),
  }),
  system_properties: server.systemProperties,
  voting_view: ensemble.votingView,
  watch_summary: clients.watchSummary,
  watches: clients.watches,
  watches_by_path: clients.watchesByPath,
  zabstate: ensemble.zabState,
};

function action(run: (context: AdminContext) => void): Command {
  return (context) => {
    run(context);
    return {};
  };
}

function* inParts(pieces: Iterable<string>): SlicedParts<string> {
  let text = '';
  let count = 0;
  for (const piece of pieces) {
    text += piece;
    if (text.length >= adminLimits.partCharacters) {
      yield text;
      text = '';
    } else if (++count % piecesPerStep === 0) {
      yield;
    }
  }
  if (text !== '') yield text;
}

const piecesPerStep = 200;
