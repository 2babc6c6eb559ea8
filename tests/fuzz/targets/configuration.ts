import assert from 'node:assert/strict';
import {
  formatQuorumConfig,
  parseQuorumConfig,
  QuorumConfigError,
  quorumVerifierOf,
} from '#packages/engine/src/quorum/index.ts';
import { ConfigurationError } from '#packages/server/src/configuration/settings/configuration-error.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { InputFile } from '../input-file.ts';
import { joinParts, separator, splitParts } from '../inputs.ts';
import type { Target } from '../target.ts';

/** The parts are zoo.cfg, myid and the dynamic file. `@` in zoo.cfg stands for their directory. */
export async function zooCfg(): Promise<Target> {
  const { keyGroups } = await import('#packages/server/src/configuration/key-table.ts');
  const { readConfigurationFile } = await import(
    '#packages/server/src/configuration/read-configuration.ts'
  );
  const directory = temporaryDirectory('fuzz');
  const main = new InputFile('zoo.cfg', directory);
  const others = ['myid', 'dynamic.1a'].map((name) => new InputFile(name, directory));
  const keys = keyGroups.flatMap((group) => group.keys.map(({ name }) => name.replace('*', '1')));
  const standalone = '# a\\\ndataDir = @\nclientPort:2181\ntickTime \\u0032000\n';
  const ensemble = 'dataDir=@\nclientPort=2181\ninitLimit=10\nsyncLimit=5\n';
  return {
    seeds: [
      joinParts([standalone]),
      Buffer.from('\ufeffdataDir=/配置\r\nclientPort=2181\r\n'),
      ...memberLists.map((list) => joinParts([ensemble + list, '1\n'])),
      ...memberLists.map((list) =>
        joinParts([`${ensemble}dynamicConfigFile=@/dynamic.1a\n`, '1', list]),
      ),
    ],
    words: [separator, ...keys.flatMap((key) => [`\n${key}=1\n`, `\n${key}=true\n`])],
    refusals: [ConfigurationError],
    run(input) {
      const [first, ...rest] = splitParts(input);
      for (const [index, file] of others.entries()) file.write(rest[index] ?? Buffer.from('\n'));
      const text = first.toString('latin1').replaceAll('@', directory);
      const { config } = readConfigurationFile(main.write(Buffer.from(text, 'latin1')));
      checkNumbers(config, 'config');
      return true;
    },
  };
}

/** A list of members, as in votes, NEWLEADER packets, reconfigurations and dynamic files. */
export function memberList(): Target {
  return {
    seeds: [...memberLists, 'server.1=a:1:2|b:3:4\nversion=1f'].map((text) => Buffer.from(text)),
    words: [':observer', ':participant', '\\u00', '0.0.0.0', '[::]', '::ffff:'],
    refusals: [QuorumConfigError],
    run(input) {
      const config = parseQuorumConfig(input.toString());
      quorumVerifierOf(config);
      // Members save and send the list in this form, so they must be able to read it.
      assert.doesNotThrow(() => {
        const again = parseQuorumConfig(formatQuorumConfig(config));
        assert.deepEqual(new Set(again.members.keys()), new Set(config.members.keys()));
      });
      return true;
    },
  };
}

const memberLists = [
  'server.1=a:1:2;2181\nserver.2=[::1]:3:4\nserver.3=10.0.0.3:1:2:observer;c:5\n',
  'server.1=a:1:2\nserver.2=b:1:2\ngroup.1=1:2\nweight.1=2\n',
];

function checkNumbers(value: unknown, name: string): void {
  if (Number.isNaN(value)) assert.fail(`${name} is not a number`);
  if (typeof value !== 'object' || value === null) return;
  for (const [key, child] of Object.entries(value)) checkNumbers(child, key);
}
