// The facts that the executables and the Debian packages share.
import { root } from '../../shared/set-up.mjs';
import { manifestOf } from '../staging.mjs';

/** The processors, with their names in Node.js and in Debian. */
export const architectures = { x64: 'amd64', arm64: 'arm64' };

/**
 * The name of the archive with an executable, without `.tar.gz`, and of the folder in it.
 * @param {string} arch a key of `architectures`
 */
export function archiveName(arch) {
  return `meerkat-${manifestOf(root).version}-linux-${arch}`;
}
