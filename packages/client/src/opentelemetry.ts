/**
 * Traces and metrics with OpenTelemetry: `@meerkat/client/opentelemetry`. Takes a tracer, a meter,
 * or both, of `@opentelemetry/api`, but does not import the package.
 *
 * @module @meerkat/client/opentelemetry
 */

import { errorText } from '@meerkat/protocol';
import { validateOptions } from './base/option-spellings.ts';
import type { ClientHooks } from './requests/hooks.ts';

/** The used part of a span of `@opentelemetry/api`. */
export interface TelemetrySpan {
  setAttribute(key: string, value: string | boolean): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  recordException(exception: Error): void;
  end(): void;
}

/** The used part of a tracer, as returned by `trace.getTracer('…')` of `@opentelemetry/api`. */
export interface TelemetryTracer {
  startSpan(
    name: string,
    options?: { kind?: number; attributes?: Record<string, string> },
  ): TelemetrySpan;
}

/** The used part of a meter, as returned by `metrics.getMeter('…')` of `@opentelemetry/api`. */
export interface TelemetryMeter {
  createHistogram(
    name: string,
    options?: {
      unit?: string;
      description?: string;
      advice?: { explicitBucketBoundaries?: number[] };
    },
  ): { record(value: number, attributes?: Record<string, string>): void };
  createCounter(
    name: string,
    options?: { description?: string },
  ): { add(value: number, attributes?: Record<string, string | number>): void };
}

/** Options of `openTelemetryHooks`. */
export interface OpenTelemetryOptions {
  /** Receives a span of kind CLIENT per call, a child of the active span of the caller. */
  readonly tracer?: TelemetryTracer;
  /**
   * Receives `db.client.operation.duration` (s), `zookeeper.client.dials` and
   * `zookeeper.client.watch_events`.
   */
  readonly meter?: TelemetryMeter;
  /** Whether spans include the path. Default true. Metrics never include it. */
  readonly recordPaths?: boolean;
}

/**
 * Creates hooks that trace and measure calls, with the names of OpenTelemetry's conventions for
 * databases.
 *
 * ```ts
 * import { metrics, trace } from '@opentelemetry/api';
 * import { openTelemetryHooks } from '@meerkat/client/opentelemetry';
 *
 * const telemetry = { tracer: trace.getTracer('app'), meter: metrics.getMeter('app') };
 * const hooks = openTelemetryHooks(telemetry);
 * await using zk = await connect('127.0.0.1:2181', { hooks });
 * ```
 */
export function openTelemetryHooks(options: OpenTelemetryOptions): ClientHooks {
  validateOptions(options, ['tracer', 'meter', 'recordPaths']);
  const { tracer, meter, recordPaths = true } = options;
  const duration = meter?.createHistogram('db.client.operation.duration', {
    unit: 's',
    description: 'Duration of ZooKeeper calls',
    // The boundaries of the conventions. Those of the SDK are for milliseconds.
    advice: { explicitBucketBoundaries: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10] },
  });
  const dials = meter?.createCounter('zookeeper.client.dials', {
    description: 'Attempts to reach a server',
  });
  const watchEvents = meter?.createCounter('zookeeper.client.watch_events', {
    description: 'Watch events that arrived',
  });
  return {
    onCall({ operation, path }) {
      const attributes = { 'db.system.name': 'zookeeper', 'db.operation.name': operation };
      const named =
        recordPaths && path !== '' ? { ...attributes, 'zookeeper.path': path } : attributes;
      const span = tracer?.startSpan(operation, { kind: spanKindClient, attributes: named });
      return ({ durationMs, error, wasSent }) => {
        const failure = error === null ? {} : { 'error.type': errorType(error) };
        duration?.record(durationMs / 1000, { ...attributes, ...failure });
        if (span === undefined) return;
        if (error !== null) recordError(span, error, wasSent);
        span.end();
      };
    },
    onDial({ server, error }) {
      const failure = error === null ? {} : { 'error.type': errorType(error) };
      dials?.add(1, { 'db.system.name': 'zookeeper', ...serverAttributes(server), ...failure });
    },
    onWatchEvent({ type }) {
      watchEvents?.add(1, { 'db.system.name': 'zookeeper', 'zookeeper.event.type': type });
    },
  };
}

/** `SpanKind.CLIENT`. */
const spanKindClient = 2;

/** `SpanStatusCode.ERROR`. */
const statusError = 2;

/** Splits `host:port`, or `[host]:port` for IPv6. */
function serverAttributes(server: string): Record<string, string | number> {
  const colon = server.lastIndexOf(':');
  return {
    'server.address': server.slice(0, colon).replace(/^\[|\]$/g, ''),
    'server.port': Number(server.slice(colon + 1)),
  };
}

function recordError(span: TelemetrySpan, error: unknown, wasSent: boolean): void {
  const message = errorText(error);
  span.setAttribute('error.type', errorType(error));
  span.setAttribute('zookeeper.request.sent', wasSent);
  span.setStatus({ code: statusError, message });
  if (error instanceof Error) span.recordException(error);
}

function errorType(error: unknown): string {
  return error instanceof Error ? error.name : typeof error;
}
