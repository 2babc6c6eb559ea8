import { Command, InvalidArgumentError, Option } from 'commander';
import { keyValue, wholeNumber } from '../../base/argument-parsers.ts';
import type { TestServerOptions } from './run-test-server.ts';

const help = `
Prints one line of JSON to stdout when it is ready:

  {"connectString":"127.0.0.1:40001","controlUrl":"http://127.0.0.1:40002","pid":4711,"members":[...]}

It exits when its parent exits, when its standard input is a pipe and ends, after POST /stop, and on
SIGTERM. It is controlled over HTTP with JSON: GET /status, and POST to

  /expire-session {"session":"0x10000abcd0000"}    /pause {"member":0}    /resume {"member":0}
  /partition {"groups":[[0],["clients"]]}          /kill {"member":0}     /restart {"member":0}
  /heal {}                                         /disconnect-clients {"member":0}
  /advance-time {"ms":60000}                       /ready {}               /stop {}

For example: curl -d '{"ms":60000}' http://127.0.0.1:40002/advance-time
/ready waits until all running members serve clients. Every reply is the new status or {"error":"Cannot ..."}.

The members answer all four-letter words. A key of -D overrides the option with the same meaning.
Keys for TLS, SASL, the admin server, directories and backups have no effect, and cause a warning.

Examples:
  meerkat test-server --port 2181 -D znode.container.checkIntervalMs=100
  meerkat test-server --session-timeout 500..60000
`;

/** `meerkat test-server`: the test kit for other languages. */
export function testServerCommand(): Command {
  return new Command('test-server')
    .description('Run a server for tests in any language, controlled over HTTP')
    .option('--members <count>', 'number of members', integer(1), 1)
    .option(
      '--port <port>',
      'client port; further members get the next ones; 0 chooses free ones',
      wholeNumber(0, 65_535),
      0,
    )
    .option('-D, --define <key=value>', 'a key of zoo.cfg; may be repeated', keyValue)
    .addOption(
      new Option('--storage <where>', 'storage of the data, which is deleted at exit')
        .choices(['memory', 'directory'])
        .default('memory'),
    )
    .addOption(
      new Option('--clock <clock>', 'with manual, time passes only by /advance-time')
        .choices(['real', 'manual'])
        .default('real'),
    )
    .option('--tick-time <ms>', 'tickTime of the members', integer(1), 2000)
    .option(
      '--session-timeout <min..max>',
      'allowed session timeouts, ms (default: 2 ticks to 60000)',
      range,
    )
    .option(
      '--election-hold <ms>',
      'electionHoldMs; with 0, an election disconnects all clients (default: 2000)',
      integer(0),
    )
    .option('--control-port <port>', 'HTTP port; 0 chooses a free one', integer(0), 0)
    .option('--parent <pid>', 'also exit when this process exits', integer(1))
    .addHelpText('after', help)
    .action(async (options: TestServerOptions) => {
      const { runTestServer } = await import('./run-test-server.ts');
      // Exits explicitly: streams left open by a killed parent would keep the process alive.
      process.exit(await runTestServer(options));
    });
}

function integer(least: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= least && value <= 0x7fffffff) return value;
    throw new InvalidArgumentError(`Expected a whole number of at least ${least}.`);
  };
}

function range(text: string): NonNullable<TestServerOptions['sessionTimeout']> {
  const [, min, max] = /^(\d+)\.\.(\d+)$/.exec(text) ?? [];
  const [minMs, maxMs] = [Number(min), Number(max)];
  if (minMs >= 1 && minMs <= maxMs && maxMs <= 0x7fffffff) return { minMs, maxMs };
  throw new InvalidArgumentError('Expected two numbers in ms, such as 500..60000.');
}
