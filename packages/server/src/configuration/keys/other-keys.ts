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
  ...notYet('the admin server', {
    'admin.enableServer': 'false',
    'admin.serverPort': '8080',
    'admin.serverAddress': '0.0.0.0',
    'admin.commandURL': '/commands',
    'admin.idleTimeout': '30000',
    'admin.httpVersion': '11',
    'admin.portUnification': 'false',
    'admin.forceHttps': 'false',
    'admin.needClientAuth': 'false',
    'admin.snapshot.enabled': 'true',
    'admin.restore.enabled': 'true',
    'admin.rateLimiterIntervalInMS': '300000',
  }),
  ...notYet('metrics over HTTP', {
    'metricsProvider.className': 'org.apache.zookeeper.metrics.impl.DefaultMetricsProvider',
    'metricsProvider.*': null,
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
