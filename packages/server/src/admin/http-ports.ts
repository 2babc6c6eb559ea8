import type { TlsSettings } from '@meerkat/security/tls';
import { serverLimits } from '../base/limits.ts';
import type { MetricsPortConfig } from '../configuration/settings/admin-config.ts';
import { ConfigurationError } from '../configuration/settings/configuration-error.ts';
import type { ServerConfig } from '../configuration/settings/server-config.ts';
import { formatAddress } from '../listener/listening-socket.ts';
import type { HttpPort, PortTls } from './base/admin-settings.ts';

/**
 * Returns the ports of the admin thread.
 *
 * @throws ConfigurationError when certificates are required on a port without TLS
 */
export function httpPorts(config: ServerConfig): HttpPort[] {
  const { enabled, metrics } = config.admin;
  return [
    ...(enabled === false ? [] : [adminPort(config)]),
    ...(metrics.enabled ? metricsPorts(metrics) : []),
  ];
}

/** The URL of a port for a browser on this machine. */
export function urlOf({ kind, host, port, tls }: HttpPort): string {
  const address = formatAddress({ host: host === '0.0.0.0' ? '127.0.0.1' : host, port });
  return `${tls === null ? 'http' : 'https'}://${address}/${kind === 'admin' ? '' : 'metrics'}`;
}

/** A port of the admin thread cannot be opened. */
export class HttpPortError extends Error {
  override readonly name: string = 'HttpPortError';
  readonly kind: HttpPort['kind'];

  /** @param cause the system's code, or a text */
  constructor(port: HttpPort, cause: string) {
    const reason = cause === 'EADDRINUSE' ? 'another process uses the port' : cause;
    super(
      port.kind === 'admin'
        ? `Cannot start the admin server on ${formatAddress(port)}: ${reason}; change admin.serverPort or admin.serverAddress, or set admin.enableServer=false`
        : `Cannot serve metrics on ${formatAddress(port)}: ${reason}; change metricsProvider.httpPort, httpsPort or httpHost`,
    );
    this.kind = port.kind;
  }
}

function adminPort(config: ServerConfig): HttpPort {
  const { enabled, host, port } = config.admin;
  return {
    kind: 'admin',
    host: host ?? (enabled === true ? '0.0.0.0' : '127.0.0.1'),
    port: port ?? 8080,
    isRequired: enabled === true || port !== null,
    tls: adminTls(config),
  };
}

function adminTls({ admin, clientTls, memberSecurity, file }: ServerConfig): PortTls | null {
  const fail = (problem: string): never => {
    throw new ConfigurationError({ file: file ?? 'arguments', line: 0 }, problem);
  };
  const wantsCertificates = admin.options.openTo === 'certificates';
  if (!admin.forceHttps && !admin.portUnification && !wantsCertificates) {
    if (!admin.needClientAuth) return null;
    return fail(
      'Cannot start: admin.needClientAuth is true, but the admin server does not use TLS; set admin.forceHttps=true',
    );
  }
  const usesClientStores = wantsCertificates || admin.stores === 'client';
  // A certificate must not prove here what it would not prove on the client port.
  const provesIdentities = usesClientStores && !clientTls.clientHostnameVerification;
  if (wantsCertificates && !provesIdentities) {
    return fail(
      'Cannot start: admin.openTo is certificates, but the admin server cannot apply ssl.clientHostnameVerification; remove one of the keys',
    );
  }
  // The separate stores of members are for their links only (`JettyAdminServer.java`).
  const { clientKeyStore: _dialling, serverTrustStore: _accepting, ...common } = memberSecurity.tls;
  const settings = usesClientStores ? clientTls : common;
  const clientAuth = admin.needClientAuth ? 'need' : wantsCertificates ? 'want' : 'none';
  return { ...portTls({ ...settings, clientAuth }, !admin.forceHttps), provesIdentities };
}

function metricsPorts(config: MetricsPortConfig): HttpPort[] {
  const { host, httpPort, httpsPort } = config;
  const common = { kind: 'metrics', host, isRequired: true } as const;
  const plain = { ...common, port: httpPort ?? 7000, tls: null };
  if (httpsPort === null) return [plain];
  const clientAuth = config.needClientAuth ? 'need' : config.wantClientAuth ? 'want' : 'none';
  const tls = portTls({ ...config.tls, clientAuth }, httpPort === httpsPort);
  const secure = { ...common, port: httpsPort, tls };
  return httpPort === null || tls.acceptsPlain ? [secure] : [plain, secure];
}

function portTls(settings: TlsSettings, acceptsPlain: boolean): PortTls {
  return {
    settings,
    passwords: {
      keyStore: settings.keyStore.password?.reveal() ?? null,
      trustStore: settings.trustStore.password?.reveal() ?? null,
      serverTrustStore: settings.serverTrustStore?.password?.reveal() ?? null,
    },
    acceptsPlain,
    provesIdentities: false,
    renewalIntervalMs: serverLimits.certificateCheckMs,
  };
}
