import { type ConfigurationKey, ignored, notYet } from '../values/configuration-key.ts';

/** Sockets, metrics, JVM and clients. */
export const otherKeys: readonly ConfigurationKey[] = [
  ...ignored('one event loop serves all client connections', {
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
