import { errorText } from '@meerkat/protocol';
import { Command, InvalidArgumentError, Option } from 'commander';
import { asArgument, hostsArgument, wholeNumber } from '../../base/argument-parsers.ts';
import { parseHosts } from '../../base/dial.ts';
import { type TargetOptions, targetHelp } from '../../lookup/target-options.ts';
import { type BenchOptions, parseMix, workloadNameOf } from './bench-options.ts';

const examples = `
--mix is one operation (get, exists, set, create, children, multi), mixN (N % get, the rest
set), or weights such as get:80,set:15,create:5. It can also be:

  kafka, solr, dubbo  the requests, sizes and watches of that application, on --keys copies of
                      its znodes
  watchers            all connections watch one znode, and read it when one more connection
                      changes it. Latency counts from the change. The servers' maxClientCnxns
                      must allow the connections

Each connection keeps --depth requests in flight and sends the next request when a reply
arrives. A slow server therefore gets less load: compare latencies at equal throughput.

Examples:
  meerkat bench                                  50 connections, one read in flight on each
  meerkat bench --mix set --depth 50             pipelined durable writes
  meerkat bench --mix kafka --depth 10           Kafka's requests, in its bursts of up to 10
  meerkat bench --mix watchers -c 10000          each change wakes 10,000 watchers
  meerkat bench --server zk1.example:2181,zk2.example:2181 --mix mix90 --json
`;

/** The options as parsed by commander. */
interface ParsedOptions
  extends TargetOptions,
    Pick<BenchOptions, 'mix' | 'connections' | 'depth' | 'keys' | 'root'> {
  readonly size: number;
  readonly duration: number;
  readonly warmUp: number;
  readonly multiSize: number;
  readonly sessionTimeout: number;
  readonly keep?: boolean;
  readonly json?: boolean;
}

/** `meerkat bench`: measures throughput and latency of any ZooKeeper server. */
export function benchCommand(): Command {
  return new Command('bench')
    .description('Measure throughput and latency of any ZooKeeper server')
    .option('--server <host:port,...>', 'servers to connect to, in turn', hostsArgument)
    .addOption(
      new Option('-m, --mix <mix>', 'operations to run')
        .argParser(asArgument(parseMix))
        .default(parseMix('get'), 'get'),
    )
    .option(
      '-c, --connections <count>',
      'number of connections, each with its own session',
      wholeNumber(1, 100_000),
      50,
    )
    .option('-d, --depth <count>', 'requests in flight per connection', wholeNumber(1, 100_000), 1)
    .option('-b, --size <bytes>', 'size of the data of a znode', wholeNumber(0, 1_000_000), 100)
    .option(
      '-k, --keys <count>',
      'number of znodes to read and write',
      wholeNumber(1, 100_000_000),
      1000,
    )
    .option('-t, --duration <seconds>', 'duration of the measurement', seconds, 10)
    .option('-w, --warm-up <seconds>', 'duration of the load before the measurement', seconds, 2)
    .option('--root <path>', 'parent of the znodes that are created', znodePath, '/meerkat-bench')
    .option('--multi-size <count>', 'number of writes in one multi', wholeNumber(1, 10_000), 10)
    .option(
      '--session-timeout <ms>',
      'session timeout to request',
      wholeNumber(1, 2 ** 31 - 1),
      30_000,
    )
    .option('--client-configuration <file>', 'addresses and identity: a client.properties')
    .option('-f, --folder <folder>', 'the ensemble folder, from meerkat init or meerkat adopt')
    .option('--keep', 'do not delete the znodes afterwards')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', `\n${targetHelp}\n${examples}`)
    .action(runBench);
}

async function runBench(parsed: ParsedOptions, command: Command): Promise<void> {
  const { runLoad } = await import('./load.ts');
  const { formatProgress, formatResult } = await import('./report.ts');
  const { findTarget } = await import('../../lookup/find-target.ts');
  const { checkClientAddresses } = await import('../../lookup/find-admin.ts');
  const stop = new AbortController();
  // A second Ctrl-C terminates the process.
  process.once('SIGINT', () => stop.abort());
  const isTerminal = process.stderr.isTTY === true;
  const eraseLine = '\r\u001b[K';
  try {
    refuseUnusedOptions(parsed, command);
    const target = await findTarget(parsed, 'change');
    await checkClientAddresses(target, 'change');
    const hosts = parseHosts(target.server ?? 'localhost');
    const result = await runLoad(benchOptions(parsed, hosts), {
      dial: await target.dial(),
      signal: stop.signal,
      onProgress: (progress) => {
        if (isTerminal) process.stderr.write(`${eraseLine}${formatProgress(progress)}`);
      },
    });
    if (isTerminal) process.stderr.write(eraseLine);
    process.stdout.write(
      parsed.json === true ? `${JSON.stringify(result, null, 2)}\n` : formatResult(result),
    );
    if (result.operations === 0) process.exitCode = 1;
  } catch (error) {
    if (isTerminal) process.stderr.write(eraseLine);
    process.stderr.write(`${errorText(error)}\n`);
    process.exitCode = 1;
  }
}

/** @throws Error when an option is given that the workload sets itself */
function refuseUnusedOptions({ mix }: ParsedOptions, command: Command): void {
  const workload = workloadNameOf(mix);
  if (workload === undefined) return;
  const unused = ['multi-size', ...(workload === 'watchers' ? ['depth', 'keys'] : ['size'])];
  for (const option of command.options) {
    const isGiven = command.getOptionValueSource(option.attributeName()) === 'cli';
    if (isGiven && unused.includes(option.name())) {
      throw new Error(
        `Cannot generate load: ${option.long} does not apply to --mix ${workload}. Leave it out`,
      );
    }
  }
}

function benchOptions(parsed: ParsedOptions, hosts: BenchOptions['hosts']): BenchOptions {
  return {
    ...parsed,
    hosts,
    payloadBytes: parsed.size,
    durationMs: parsed.duration * 1000,
    warmUpMs: parsed.warmUp * 1000,
    multiOperations: parsed.multiSize,
    sessionTimeoutMs: parsed.sessionTimeout,
    keep: parsed.keep === true,
  };
}

function seconds(text: string): number {
  if (!/^\d+(\.\d+)?$/.test(text)) throw new InvalidArgumentError('Expected a number of seconds.');
  return Number(text);
}

function znodePath(text: string): string {
  if (!/^\/$|^(\/[^/]+)+$/.test(text)) {
    throw new InvalidArgumentError('Expected a znode path such as /bench.');
  }
  return text;
}
