import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgramOk } from '../child-processes.ts';
import { applicationPath, programsDirectory, temporaryDirectory } from '../paths.ts';
import { type Application, java17Path, quickStart } from '../peers.ts';
import { RunningProgram } from '../running-program.ts';

/** Timeout of a step of an application, such as its start on a busy machine, ms. */
export const applicationPatienceMs = 240_000;

/** Options of an application's JVM. */
export interface JvmOptions {
  readonly systemProperties?: Readonly<Record<string, string | number>>;
  /** Further options of `java`, which take precedence, such as `-Xmx1g`. */
  readonly javaOptions?: readonly string[];
  /** Folders before the jars on the class path, for instance with configuration files. */
  readonly classPath?: readonly string[];
}

const compiled = new Map<Application, Promise<string>>();

/** The `java` or `javac` of an application. The Hadoop in HBase 2.6 does not start on Java 25. */
export function jdkProgram(application: Application, name: 'java' | 'javac'): string {
  return application === 'hbase' ? join(java17Path, name) : name;
}

/** The folder with an application's list of packages, its workload and its files. */
export function sourcesOf(application: Application): string {
  return join(programsDirectory, 'applications', application);
}

/**
 * The arguments of `java` that run a class of an application or of its workload. The workload is
 * compiled once per process.
 */
export async function jvmArguments(
  application: Application,
  mainClass: string,
  { systemProperties = {}, javaOptions = [], classPath = [] }: JvmOptions = {},
): Promise<string[]> {
  const classes = compiled.get(application) ?? compile(application);
  compiled.set(application, classes);
  return [
    ...quickStart,
    ...javaOptions,
    ...Object.entries(systemProperties).map(([key, value]) => `-D${key}=${value}`),
    '-cp',
    [...classPath, await classes, jarsOf(application)].join(':'),
    mainClass,
  ];
}

/** Starts a class in a new temporary directory. The process is killed after the test. */
export async function startJvm(
  t: TestContext,
  application: Application,
  [mainClass, ...args]: readonly [string, ...string[]],
  options?: JvmOptions,
): Promise<RunningProgram> {
  const start = await jvmArguments(application, mainClass, options);
  const java = jdkProgram(application, 'java');
  const program = new RunningProgram(args, temporaryDirectory(application), [java, ...start]);
  t.after(() => program.close('SIGKILL'));
  return program;
}

function jarsOf(application: Application): string {
  return join(applicationPath(application), '*');
}

async function compile(application: Application): Promise<string> {
  const [folder, classes] = [sourcesOf(application), temporaryDirectory('classes')];
  const sources = readdirSync(folder).filter((name) => name.endsWith('.java'));
  const options = [...quickStart.map((option) => `-J${option}`), '-implicit:none', '-proc:none'];
  const javac = jdkProgram(application, 'javac');
  await runProgramOk(javac, [...options, '-d', classes, '-cp', jarsOf(application), ...sources], {
    cwd: folder,
    timeoutMs: applicationPatienceMs,
  });
  return classes;
}
