import type { HostAndPort } from '../../base/dial.ts';

/** Operations that a workload can contain. */
export const operationNames = ['get', 'exists', 'set', 'create', 'children', 'multi'] as const;

/** An operation of a workload. */
export type OperationName = (typeof operationNames)[number];

/** Mixes that have their own znodes, and cannot be combined with others. */
export const workloadNames = ['kafka', 'solr', 'dubbo', 'watchers'] as const;

/** A mix that has its own znodes. */
export type WorkloadName = (typeof workloadNames)[number];

/** An operation and its share of the workload. */
export interface MixPart {
  /** The name of a workload is the only part of its mix. */
  readonly operation: OperationName | WorkloadName;
  /** Relative to the sum over all parts. */
  readonly weight: number;
}

/** The parameters of one benchmark run. */
export interface BenchOptions {
  /** Connections are distributed over these round-robin. */
  readonly hosts: readonly HostAndPort[];
  readonly mix: readonly MixPart[];
  readonly connections: number;
  /** Requests in flight per connection. */
  readonly depth: number;
  readonly payloadBytes: number;
  /**
   * Number of znodes that all operations but create choose from at random. For the mix of an
   * application: the number of copies of each of its znodes.
   */
  readonly keys: number;
  readonly durationMs: number;
  readonly warmUpMs: number;
  /** The parent of all znodes that the run creates. */
  readonly root: string;
  /** Number of writes in one multi. */
  readonly multiOperations: number;
  readonly sessionTimeoutMs: number;
  /** Does not delete the znodes after the run. */
  readonly keep: boolean;
}

/**
 * Parses a mix: one operation (`get`), `mix90` (90 % get, 10 % set), weights
 * (`get:80,set:15,create:5`), or the name of a workload (`kafka`).
 *
 * @throws Error when the text is not a mix
 */
export function parseMix(text: string): MixPart[] {
  const workload = workloadNames.find((name) => name === text);
  if (workload !== undefined) return [{ operation: workload, weight: 1 }];
  const percentOfReads = /^mix(\d{1,3})$/.exec(text)?.[1];
  const parts =
    percentOfReads === undefined
      ? text.split(',').map(parseMixPart)
      : mixOfReads(Number(percentOfReads));
  const usable = parts.filter((part): part is MixPart => part !== undefined && part.weight > 0);
  if (parts.includes(undefined) || usable.length === 0) {
    throw new Error(
      `Cannot generate load: --mix is "${text}", expected one of ${operationNames.join(', ')}, ` +
        'mixN (N % get, the rest set), weights such as get:80,set:15,create:5, ' +
        `or one of ${workloadNames.join(', ')} alone`,
    );
  }
  return usable;
}

/** Formats a mix as text that `parseMix` accepts. */
export function formatMix(mix: readonly MixPart[]): string {
  const [only] = mix;
  if (mix.length === 1 && only !== undefined) return only.operation;
  return mix.map(({ operation, weight }) => `${operation}:${weight}`).join(',');
}

/** The workload that a mix names; undefined for a mix of operations. */
export function workloadNameOf(mix: readonly MixPart[]): WorkloadName | undefined {
  return workloadNames.find((name) => name === mix[0]?.operation);
}

function mixOfReads(percent: number): (MixPart | undefined)[] {
  if (percent > 100) return [undefined];
  return [
    { operation: 'get', weight: percent },
    { operation: 'set', weight: 100 - percent },
  ];
}

function parseMixPart(text: string): MixPart | undefined {
  const [name, weight, ...rest] = text.trim().split(':');
  const operation = operationNames.find((known) => known === name);
  const isWeight = weight === undefined || /^\d+(\.\d+)?$/.test(weight);
  if (operation === undefined || !isWeight || rest.length > 0) return undefined;
  return { operation, weight: weight === undefined ? 1 : Number(weight) };
}
