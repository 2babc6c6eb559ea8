import { Option } from 'commander';
import { wholeNumber } from '../base/argument-parsers.ts';
import { clientConfigurationOption } from '../connection/connection-options.ts';
import { defaultMaxBuffer } from './subtree-options.ts';

/** Returns the options of `meerkat restore` for a running ensemble. */
export function subtreeOptions(): Option[] {
  return [
    new Option('--server <host:port,...>', 'the ensemble to write --path to'),
    clientConfigurationOption(),
    new Option('--acl', 'also restore the ACLs of existing znodes, and ACL versions'),
    new Option('--delete-extra', 'delete the znodes that did not exist then'),
    new Option('--quotas', 'also restore the quotas of the subtree'),
    new Option('--curtain', 'keep the root unreadable until the last part is written'),
    ...writingOptions(),
  ];
}

/** Returns the options that it shares with `meerkat undo`. */
export function writingOptions(): Option[] {
  return [
    new Option('--resume', 'continue an interrupted run'),
    new Option('--roll-back', 'take an interrupted run back').conflicts('resume'),
    new Option('--no-raise', 'let versions and sequence counters start again'),
    new Option('--max-buffer <bytes>', 'jute.maxbuffer of the servers')
      .argParser(wholeNumber(1024, 2 ** 31 - 1))
      .default(defaultMaxBuffer),
    new Option('--journal <folder>', 'for plans and journals (default: ~/.local/state/meerkat)'),
  ];
}
