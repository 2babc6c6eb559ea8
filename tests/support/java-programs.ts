import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type ProgramOptions, type ProgramResult, runProgramOk } from './child-processes.ts';
import { applicationPath, programsDirectory, temporaryDirectory } from './paths.ts';
import { curatorClassPath, zooKeeperClassPath } from './peers.ts';

/** Class paths of the programs compiled by this process. */
const compiled = new Map<string, Promise<string>>();

/** The class path for compiling and running a program. */
export type JavaLibraries = 'zookeeper' | 'curator' | 'curator-5.9';

const classPaths: Record<JavaLibraries, string> = {
  zookeeper: zooKeeperClassPath,
  curator: curatorClassPath,
  'curator-5.9': join(applicationPath('curator'), '*'),
};

/**
 * Compiles programs/NAME.java into a temporary directory, once per process. Returns the class path
 * to run it.
 */
export function compileJava(name: string, libraries: JavaLibraries = 'zookeeper'): Promise<string> {
  const key = `${libraries} ${name}`;
  let classPath = compiled.get(key);
  if (classPath === undefined) {
    classPath = compile(name, libraries);
    compiled.set(key, classPath);
  }
  return classPath;
}

/** The arguments of `java` for a program, with options for a fast start. */
export async function javaArguments(
  name: string,
  libraries: JavaLibraries = 'zookeeper',
  systemProperties: Readonly<Record<string, string | number>> = {},
): Promise<string[]> {
  const classPath = await compileJava(name, libraries);
  return [
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
    ...Object.entries(systemProperties).map(([key, value]) => `-D${key}=${value}`),
    '-cp',
    classPath,
    name,
  ];
}

/** Compiles and runs programs/NAME.java, which must exit with 0. */
export async function runJava(
  name: string,
  args: readonly string[],
  options: ProgramOptions & {
    readonly libraries?: JavaLibraries;
    readonly systemProperties?: Readonly<Record<string, string | number>>;
  } = {},
): Promise<ProgramResult> {
  const start = await javaArguments(name, options.libraries, options.systemProperties);
  return runProgramOk('java', [...start, ...args], options);
}

async function compile(name: string, libraries: JavaLibraries): Promise<string> {
  const classes = join(temporaryDirectory('classes'), name);
  mkdirSync(classes, { recursive: true });
  // -implicit:none, because one of Debian's jars has sources that javac would compile too.
  const options = ['--release', '25', '-implicit:none', '-proc:none', '-d', classes];
  const source = join(programsDirectory, `${name}.java`);
  await runProgramOk('javac', [...options, '-cp', classPaths[libraries], source]);
  return `${classes}:${classPaths[libraries]}`;
}
