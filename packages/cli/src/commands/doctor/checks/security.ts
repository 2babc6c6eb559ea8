import { type Acl, Perms } from '@meerkat/protocol';
import type { ServerConfig } from '@meerkat/server';
import { accessOf, openReconfigText } from '../../../folder/access-settings.ts';
import { readSettings, valuesOf } from '../../../folder/settings-file.ts';
import { serviceOf } from '../../../machine/service.ts';
import { type Finding, orOk, skipped, warning } from './finding.ts';

/** Checks the ACL of the root, the four-letter words, `reconfig`, and ports without TLS. */
export function checkSecurity(config: ServerConfig, rootAcl: readonly Acl[] | null): Finding[] {
  const findings = [...plainPorts(config), ...openReconfig(config)];
  if (config.words.whitelist.split(',').some((word) => word.trim() === '*')) {
    findings.push(
      warning(
        'all four-letter words are enabled, and some show paths and sessions',
        'Set 4lw.commands.whitelist=srvr,ruok,mntr,conf,cons,hash.',
      ),
    );
  }
  if (rootAcl === null) {
    findings.push(skipped('the ACL of / is unknown', 'See the check of the data files.'));
  } else if (rootAcl.some(letsAnyoneCreate)) {
    findings.push(
      warning(
        'every client can create znodes in /',
        'Restrict it with setAcl: docs/reference/security.md#control-access-to-znodes.',
      ),
    );
  }
  return orOk(
    findings,
    '/ and the four-letter words are restricted; no plain port beyond loopback',
  );
}

/** A client with ADMIN can grant itself CREATE. */
function letsAnyoneCreate({ id, perms }: Acl): boolean {
  return id.scheme === 'world' && (perms & (Perms.create | Perms.admin)) !== 0;
}

function* openReconfig({ file, replica }: ServerConfig): Generator<Finding> {
  if (file === null || replica.ensemble === null) return;
  if (!accessOf(valuesOf(readSettings(file)), serviceOf(file)?.options).isReconfigOpen) return;
  yield warning(openReconfigText, 'Remove skipACL, or set reconfigEnabled=false, on all members.');
}

function* plainPorts({
  listener,
  admin,
  memberSecurity,
  replica: { ensemble },
}: ServerConfig): Generator<Finding> {
  const plain = (port: string, host: string | null, remedy: string) =>
    /^(localhost|127\.[\d.]+|::1)$/.test(host ?? '')
      ? []
      : [warning(`${port} accepts connections without TLS on ${host ?? 'all addresses'}`, remedy)];
  if (listener.port !== null) {
    yield* plain(
      'clientPort',
      listener.host,
      'Replace it with secureClientPort: docs/reference/security.md#use-tls-for-clients.',
    );
  }
  const needsTls = admin.forceHttps || admin.options.openTo === 'certificates';
  if ((admin.enabled ?? admin.host !== null) && !needsTls) {
    yield* plain(
      'the admin server',
      admin.host,
      'Set admin.forceHttps=true or admin.serverAddress=127.0.0.1.',
    );
  }
  if (ensemble === null || (memberSecurity.sslQuorum && !memberSecurity.portUnification)) return;
  for (const { host } of ensemble.members.members.get(ensemble.myId)?.addresses ?? []) {
    yield* plain(
      'the election port',
      ensemble.listenOnAllIps ? null : host,
      'Set sslQuorum=true without portUnification: docs/reference/security.md#secure-the-members.',
    );
  }
}
