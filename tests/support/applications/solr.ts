import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Servers } from '../clients.ts';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import type { RunningProgram } from '../running-program.ts';
import { applicationPatienceMs, type JvmOptions, sourcesOf, startJvm } from './programs.ts';
import { Workload } from './workload.ts';
import { untilValue } from './znodes.ts';

/** The name of the workload's collection, and of its configset. */
export const collection = 'books';

const logging = { 'log4j2.configurationFile': join(sourcesOf('solr'), 'log4j2.properties') };

/** An ensemble, and the settings with which the JVMs of Solr connect to it. */
type SolrServers = Servers & Pick<JvmOptions, 'systemProperties'>;

/** A node of SolrCloud on 127.0.0.1. It is killed after the test. */
export class SolrNode {
  readonly #test: TestContext;
  readonly #ensemble: SolrServers;
  readonly #port: number;
  readonly #home = temporaryDirectory('solr');
  #program: RunningProgram | undefined;

  constructor(t: TestContext, ensemble: SolrServers, port: number) {
    this.#test = t;
    this.#ensemble = ensemble;
    this.#port = port;
    copyFileSync(join(sourcesOf('solr'), 'solr.xml'), join(this.#home, 'solr.xml'));
  }

  /** The name under /live_nodes. */
  get name(): string {
    return `127.0.0.1:${this.#port}_solr`;
  }

  async start(): Promise<void> {
    const program = [
      'SolrNode',
      this.#home,
      `${this.#port}`,
      this.#ensemble.connectString,
    ] as const;
    const systemProperties = {
      ...logging,
      ...this.#ensemble.systemProperties,
      'solr.install.dir': this.#home,
    };
    this.#program = await startJvm(this.#test, 'solr', program, { systemProperties });
    await this.#program.printed(/^ready$/m, applicationPatienceMs);
  }

  async kill(): Promise<void> {
    await this.#program?.close('SIGKILL');
  }

  /** Returns the JSON of a path below /solr. */
  async get<T>(path: string): Promise<T> {
    return (await (await fetch(`http://127.0.0.1:${this.#port}/solr${path}`)).json()) as T;
  }
}

/** Starts two nodes and creates the collection. Runs `use` while a client indexes documents. */
export async function withSolr(
  t: TestContext,
  ensemble: SolrServers,
  use: (nodes: readonly SolrNode[], load: Workload) => Promise<void>,
): Promise<void> {
  const nodes = [await freePort(), await freePort()].map((port) => new SolrNode(t, ensemble, port));
  await Promise.all(nodes.map((node) => node.start()));
  const configset = join(sourcesOf('solr'), 'configset');
  const program = ['SolrLoad', ensemble.connectString, collection, configset] as const;
  const systemProperties = { ...logging, ...ensemble.systemProperties };
  await Workload.with('solr', program, { systemProperties }, (load) => use(nodes, load));
}

/** Waits until one of these nodes is the overseer, and returns it. */
export function overseerOf(ensemble: SolrServers, nodes: readonly SolrNode[]): Promise<SolrNode> {
  return untilValue(ensemble, '/overseer_elect/leader', (text) =>
    nodes.find(({ name }) => text.includes(name)),
  );
}
