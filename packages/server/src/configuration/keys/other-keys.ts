import { invalidValue } from '../settings/configuration-error.ts';
import { type ConfigurationKey, ignored, notYet, supported } from '../values/configuration-key.ts';
import type { Reader } from '../values/readers.ts';

const threadsMax = 16;

const threadCount: Reader<number | 'auto'> = {
  type: 'number or `auto`',
  read(value) {
    if (value === 'auto') return value;
    if (/^\d+$/.test(value) && Number(value) <= threadsMax) return Number(value);
    throw invalidValue(value, `auto, or a whole number from 0 to ${threadsMax}`);
  },
};

/** Sockets, metrics, JVM and clients. */
export const otherKeys: readonly ConfigurationKey[] = [
  supported(
    'ioThreads',
    threadCount,
    'auto',
    'number of [I/O threads](limits.md#cores-and-threads) for TLS, and their maximum for plain connections under load: `auto` follows the cores; 0 keeps all connections on the main thread; only in Meerkat',
    'server.listener.ioThreads',
  ),
  ...ignored('`ioThreads` sets the threads for client connections', {
    serverCnxnFactory: 'org.apache.zookeeper.server.NIOServerCnxnFactory',
    'nio.numSelectorThreads': null,
    'nio.numWorkerThreads': null,
    'nio.directBufferBytes': '65536',
    'nio.shutdownTimeout': '5000',
    'netty.advancedFlowControl.enabled': 'false',
  }),
  ...notYet('statistics of requests by path', {
    'pathStats.enabled': 'false',
    'pathStats.*': null,
  }),
  ...ignored('there is no JVM', {
    'jvm.pause.monitor': 'false',
    'jvm.pause.sleep.time.ms': '500',
    'jvm.pause.info-threshold.ms': '1000',
    'jvm.pause.warn-threshold.ms': '10000',
    'jmx.log4j.disable': 'false',
    'jmx.log4j.mbean': null,
  }),
  ...notYet('the log of recent messages between servers', {
    'messageTracker.BufferSize': '10',
    'messageTracker.Enabled': 'false',
  }),
  ...ignored('used only by clients', {
    disableAutoWatchReset: 'false',
    clientCnxnSocket: 'org.apache.zookeeper.ClientCnxnSocketNIO',
    'client.secure': 'false',
    'request.timeout': '0',
    shuffleDnsResponse: 'false',
    'hostProvider.dnsSrvRefreshIntervalSeconds': '60',
  }),
];
