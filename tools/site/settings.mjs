// The folders of the site, and the facts that it takes from package.json.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/set-up.mjs';

const manifest = /** @type {{ version: string, repository: { url: string } }} */ (
  JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
);

/** The release that the site describes. */
export const { version } = manifest;

/** The web address of the repository, for links to files that are not pages. */
export const repositoryUrl = manifest.repository.url.replace(/^git\+|\.git$/g, '');

/** The generators and their configuration. */
export const toolsFolder = join(root, 'tools', 'site');

/** The input of VitePress. Pages import Vue, so they must be below its installation. */
export const pagesFolder = join(toolsFolder, 'dist');

/** The finished site. */
export const siteFolder = join(root, '.build', 'site');
