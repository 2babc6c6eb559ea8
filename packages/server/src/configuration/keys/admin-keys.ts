import { invalidValue, quoteValue } from '../settings/configuration-error.ts';
import type { ConfigurationDraft } from '../settings/draft.ts';
import { type ConfigurationKey, ignored, supported } from '../values/configuration-key.ts';
import {
  integer,
  oneOf,
  type Reader,
  strictBoolean,
  text,
  unlessEmpty,
} from '../values/readers.ts';
import { listeningHost, port } from './basic-keys.ts';
import { tlsKeys } from './tls-keys.ts';

const admin = keysOf((draft) => draft.server.admin);
const option = keysOf((draft) => draft.server.admin.options);
const metrics = keysOf((draft) => draft.server.admin.metrics);

const flag = unlessEmpty(strictBoolean);
const duration = integer({ min: 0, unit: 'ms' });

const optionalPort: Reader<number> = {
  type: port.type,
  read: (value, warn) => (value === '-1' ? undefined : port.read(value, warn)),
};

const commandPath: Reader<string> = {
  type: 'path of a URL',
  read(value) {
    const isTaken = /^\/(api|ui|health|metrics)(\/|$)/.test(value);
    if (/^(\/\w[\w.-]*)+$/.test(value) && !isTaken) return value;
    throw invalidValue(value, 'a path like /commands, outside of /api, /ui, /health and /metrics');
  },
};

const hostNames: Reader<string[]> = {
  type: 'comma-separated list',
  read(value) {
    if (/^[\w\s.,-]*$/.test(value)) return value.toLowerCase().match(/[\w.-]+/g) ?? [];
    throw invalidValue(value, 'host names without ports or wildcards, separated by commas');
  },
};

const colorsByName = new Map([
  ['red', '#dc2626'],
  ['orange', '#ea580c'],
  ['yellow', '#eab308'],
  ['green', '#15803d'],
  ['blue', '#2563eb'],
  ['purple', '#7c3aed'],
  ['gray', '#6b7280'],
]);

const color: Reader<string> = {
  type: `${[...colorsByName.keys()].join(', ')} or #rrggbb`,
  read(value) {
    const code = colorsByName.get(value.toLowerCase()) ?? value.toLowerCase();
    if (/^#[\da-f]{6}$/.test(code)) return code;
    throw invalidValue(value, color.type);
  },
};

const isPrometheus: Reader<boolean> = {
  type: text.type,
  read(value, warn) {
    if (value.endsWith('PrometheusMetricsProvider')) return true;
    if (!/(Default|Null)MetricsProvider$/.test(value)) {
      warn(`is ${quoteValue(value)}, but Java classes cannot be loaded; read /metrics instead`);
    }
    return false;
  },
};

/** The admin server. */
export const adminKeys: readonly ConfigurationKey[] = [
  admin(
    'admin.enableServer',
    'enabled',
    flag,
    null,
    'true opens the [admin server](http-api.md) on all addresses, false disables it; if not set, it listens on 127.0.0.1',
  ),
  admin('admin.serverAddress', 'host', listeningHost, null, 'address of the admin server'),
  admin(
    'admin.serverPort',
    'port',
    port,
    null,
    'port of the admin server; if not set, 8080, which may be in use unless `admin.enableServer` is true',
  ),
  option('admin.commandURL', 'commandPath', commandPath, '/commands', 'path of the commands'),
  option(
    'admin.idleTimeout',
    'idleTimeoutMs',
    duration,
    '30000',
    'time after which a connection without traffic is closed; 0 means never',
  ),
  option(
    'admin.openTo',
    'openTo',
    oneOf({ loopback: 'loopback', all: 'all', certificates: 'certificates' } as const),
    'loopback',
    'visitors that may use the console and the API: by address, or [by certificate](http-api.md#open-the-port); only in Meerkat',
  ),
  option('admin.hosts', 'hosts', hostNames, null, 'further host names in URLs; only in Meerkat'),
  option(
    'admin.writes',
    'writes',
    oneOf({ proved: 'proved', open: 'open', off: 'off' } as const),
    'proved',
    'visitors that may write through the API: those that an ACL names, all, or none; only in Meerkat',
  ),
  admin(
    'admin.localSuperuser',
    'localSuperuser',
    flag,
    'false',
    'makes the account that runs the server a [superuser](security.md#the-local-superuser) of the console and the commands; only in Meerkat',
  ),
  option(
    'admin.clusterName',
    'clusterName',
    unlessEmpty(text),
    null,
    'name in the console and the shell; only in Meerkat',
  ),
  option('admin.clusterColor', 'clusterColor', color, null, 'colour of that name; only in Meerkat'),
  admin('admin.forceHttps', 'forceHttps', flag, 'false', 'accepts only HTTPS'),
  admin('admin.portUnification', 'portUnification', flag, 'false', 'accepts HTTP and HTTPS'),
  admin('admin.needClientAuth', 'needClientAuth', flag, 'false', 'HTTPS needs a certificate'),
  admin(
    'admin.stores',
    'stores',
    oneOf({ quorum: 'quorum', client: 'client' } as const),
    'quorum',
    'whether HTTPS uses the keys `ssl.quorum.*` or `ssl.*`; only in Meerkat',
  ),
  admin('admin.snapshot.enabled', 'snapshotEnabled', flag, 'true', 'enables `snapshot`'),
  admin('admin.restore.enabled', 'restoreEnabled', flag, 'true', 'enables `restore`'),
  admin(
    'admin.rateLimiterIntervalInMS',
    'rateLimiterIntervalMs',
    duration,
    '300000',
    'minimum time between two `snapshot` commands, and between two `restore` commands',
  ),
  option(
    'IPAuthenticationProvider.usexforwardedfor',
    'usesForwardedFor',
    flag,
    'false',
    "takes a visitor's address from the end of `X-Forwarded-For`; safe only behind a proxy that sets this header",
  ),
  ...ignored('HTTP/1.0 and HTTP/1.1 are always accepted', { 'admin.httpVersion': '11' }),
];

/** The ports for Prometheus. */
export const metricsKeys: readonly ConfigurationKey[] = [
  metrics(
    'metricsProvider.className',
    'enabled',
    isPrometheus,
    'org.apache.zookeeper.metrics.impl.DefaultMetricsProvider',
    '`org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider` opens a port for `/metrics`',
  ),
  metrics('metricsProvider.httpHost', 'host', listeningHost, '0.0.0.0', 'address of that port'),
  metrics(
    'metricsProvider.httpPort',
    'httpPort',
    optionalPort,
    null,
    'port for HTTP; 7000 if neither port is set',
  ),
  metrics(
    'metricsProvider.httpsPort',
    'httpsPort',
    optionalPort,
    null,
    'port for HTTPS; may be the same',
  ),
  metrics(
    'metricsProvider.ssl.need.client.auth',
    'needClientAuth',
    flag,
    'true',
    'HTTPS needs a certificate',
  ),
  metrics(
    'metricsProvider.ssl.want.client.auth',
    'wantClientAuth',
    flag,
    'true',
    'HTTPS asks for a certificate',
  ),
  ...tlsKeys('metricsProvider.ssl.', (draft) => draft.server.admin.metrics.tls).filter(({ name }) =>
    /Store\.|enabledProtocols|ciphersuites/.test(name),
  ),
  ...ignored('there is no JVM, and metrics need no threads or queues', {
    'metricsProvider.*': null,
  }),
];

/** Returns a function that declares a key for one field of a part of the draft. */
function keysOf<Part>(partOf: (draft: ConfigurationDraft) => Part) {
  return <Field extends keyof Part>(
    name: string,
    field: Field,
    reader: Reader<Part[Field]>,
    defaultText: string | null,
    description: string,
  ): ConfigurationKey =>
    supported(name, reader, defaultText, description, (draft, value) => {
      partOf(draft)[field] = value;
    });
}
