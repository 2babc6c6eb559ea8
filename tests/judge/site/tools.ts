/** The operator's tools: the shell, the other commands and the HTTP API. None starts a process. */
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { runShell } from '#packages/cli/src/commands/shell/run-shell.ts';
import { buildProgram } from '#packages/cli/src/program.ts';
import { passwords, type Site } from './site.ts';

/** Who runs a tool. */
export type Operator = keyof typeof passwords;

/** One use of a tool. */
export interface Call {
  /** As an operator would type it. */
  readonly text: string;
  run(site: Site): Promise<Answer>;
  /** Presses Ctrl-C, or cancels the job. */
  cancel(site: Site): Promise<void>;
}

/** What the operator sees. */
export interface Answer {
  /** Whether the exit code is 0, or the status below 300. */
  readonly isSuccess: boolean;
  readonly status: string;
  readonly output: string;
  /** The words of each `meerkat undo` that it offers. */
  readonly undos: readonly (readonly string[])[];
}

/** Returns a single command of the shell. */
export function shell(operator: Operator, words: readonly string[]): Call {
  const args = ['--bare', ...words];
  return inProcess(operator, `meerkat shell ${args.join(' ')}`, () => runShell(args));
}

/** Returns a shell that reads several commands, and runs them in one session. */
export function shellScript(operator: Operator, lines: readonly string[]): Call {
  return inProcess(operator, `meerkat shell --bare <<< ${lines.join('; ')}`, async () => {
    using _input = replace(process, 'stdin', Readable.from([Buffer.from(`${lines.join('\n')}\n`)]));
    return await runShell(['--bare']);
  });
}

/** Returns another command of `meerkat`, which the superuser runs. */
export function command(words: readonly string[]): Call {
  const call = inProcess('super', `meerkat ${words.join(' ')}`, async () => {
    await buildProgram().parseAsync(words, { from: 'user' });
    return Number(process.exitCode ?? 0);
  });
  return {
    ...call,
    async run(site) {
      const answer = await call.run(site);
      if (!answer.output.includes('--roll-back to take')) return answer;
      const same = words.filter((word) => !['--apply', '--resume', '--roll-back'].includes(word));
      return { ...answer, undos: [[...same, '--roll-back']] };
    },
  };
}

/** Returns a request to the HTTP API. @param body an export as text, or else JSON */
export function http(operator: Operator, request: string, body?: string | object): Call {
  const [method = '', route = ''] = request.split(' ');
  const job = randomUUID();
  const isExport = typeof body === 'string';
  const headers = {
    authorization: `digest ${passwords[operator]}`,
    'meerkat-job': job,
    ...(method === 'DELETE' && { 'if-match': '*' }),
    ...(method === 'POST' && { 'content-type': `application/${isExport ? 'x-ndjson' : 'json'}` }),
  };
  const content = isExport ? body : method === 'POST' ? JSON.stringify(body ?? {}) : null;
  return {
    text: `${operator}: ${request} ${isExport ? '<export>' : (content ?? '')}`,
    async run({ adminUrl }) {
      const response = await fetch(`${adminUrl}/api/v1${route}`, {
        method,
        headers,
        body: content,
      });
      const status = `status ${response.status}`;
      // A streamed answer that fails can only break off, which `curl -f` reports too.
      const output = await response.text().catch(() => null);
      if (output === null) return { isSuccess: false, status: 'broken off', output: '', undos: [] };
      const isJson = response.headers.get('content-type')?.startsWith('application/json');
      const { change } = (isJson ? JSON.parse(output) : {}) as { change?: string | null };
      return { isSuccess: response.ok, status, output, undos: change ? [['undo', change]] : [] };
    },
    async cancel({ adminUrl }) {
      await (await fetch(`${adminUrl}/api/v1/jobs/${job}`, { method: 'DELETE' })).text();
    },
  };
}

/** Gives a command the environment, the output and the exit code of a process of its own. */
function inProcess(operator: Operator, text: string, main: () => Promise<number>): Call {
  return {
    text: `${operator}: ${text}`,
    async run(site) {
      let output = '';
      const write = (part: string | Uint8Array, ...rest: unknown[]): boolean => {
        output += Buffer.from(part).toString();
        (rest.find((each) => typeof each === 'function') as (() => void) | undefined)?.();
        return true;
      };
      using stack = new DisposableStack();
      for (const stream of [process.stdout, process.stderr]) {
        stack.use(replace(stream, 'write', write));
        stack.use(replace(stream, 'isTTY', false));
      }
      stack.use(replace(process, 'env', environmentOf(site, operator)));
      stack.use(
        replace(process, 'exit', () => {
          throw new Error(`The parser refuses \`${text}\`: ${output}`);
        }),
      );
      stack.defer(() => {
        process.exitCode = undefined;
        process.removeAllListeners('SIGINT');
      });
      const code = await main();
      return { isSuccess: code === 0, status: `exit code ${code}`, output, undos: undosIn(output) };
    },
    async cancel() {
      // A command that has asked an admin server passes the signal on, which takes a moment.
      if (process.emit('SIGINT')) await delay(10);
    },
  };
}

function environmentOf({ server, adminUrl, folder }: Site, operator: Operator): NodeJS.ProcessEnv {
  return {
    HOME: folder,
    XDG_STATE_HOME: folder,
    MEERKAT_SERVER: `127.0.0.1:${server.port}`,
    MEERKAT_ADMIN_URL: adminUrl,
    MEERKAT_AUTH: `digest ${passwords[operator]}`,
    MEERKAT_CLIENT_CONFIGURATION: '',
  };
}

/** Finds the commands as a user would copy them: up to a backtick, or to the end of the line. */
function undosIn(output: string): string[][] {
  return [...output.matchAll(/meerkat(?:\.js)? (undo [^`\n]+)/g)].map(([, line = '']) =>
    (line.match(/(?:'[^']*'|\\'|[^ '\\])+/g) ?? []).map((word) =>
      word.replace(/'([^']*)'|\\(')/g, '$1$2'),
    ),
  );
}

/** Gives a property another value until the end of a scope. */
function replace(target: object, name: string, value: unknown): Disposable {
  const before = Object.getOwnPropertyDescriptor(target, name);
  Object.defineProperty(target, name, { value, configurable: true, writable: true });
  return {
    [Symbol.dispose]() {
      if (before === undefined) Reflect.deleteProperty(target, name);
      else Object.defineProperty(target, name, before);
    },
  };
}
