import { basename } from 'node:path';
import type { ServerConfig } from '@meerkat/server';
import { operatingSettings, toolWords } from '../../../folder/member-files.ts';
import { findClientFile } from '../../../lookup/client-file.ts';
import { type Finding, warning } from './finding.ts';

/**
 * Names what the directory of a member lacks if an earlier `meerkat init` has written it. A key
 * with another value is the operator's choice.
 */
export function checkSetUp({ file, maskedText, memberSecurity, words }: ServerConfig): Finding[] {
  const keyStore = memberSecurity.tls.keyStore.location ?? '';
  const isFromInit = basename(keyStore) === 'member.pem' && maskedText?.includes('=CN=admin\n');
  if (file === null || !isFromInit) return [];
  const findings = Object.entries(operatingSettings).flatMap(([line, effect]) => {
    const [key = ''] = line.split('=');
    const isSet = `\n${maskedText}`.replaceAll('\nzookeeper.', '\n').includes(`\n${key}=`);
    const opening = key === 'admin.openTo' ? ` ${openAdminPort}` : '';
    return isSet ? [] : warning(`the zoo.cfg lacks ${key}`, `Add ${line}. ${effect}${opening}`);
  });
  const allowed = words.whitelist.split(',').map((word) => word.trim());
  const missing = toolWords.split(',').filter((word) => !allowed.includes(word));
  if (missing.length > 0 && !allowed.includes('*')) {
    findings.push(
      warning(
        `the tools cannot use the four-letter words ${missing.join(', ')}`,
        'Add them to 4lw.commands.whitelist.',
      ),
    );
  }
  if (findClientFile({}, file) === undefined) {
    findings.push(
      warning(
        'the tools have no identity beside the zoo.cfg',
        "Run `meerkat certificates renew --folder <folder>`, and copy the member's .pem files and client.properties.",
      ),
    );
  }
  return findings;
}

const openAdminPort = 'To let them in, replace admin.serverAddress by admin.enableServer=true.';
