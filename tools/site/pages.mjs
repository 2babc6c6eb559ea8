// Turns the repository's Markdown, which is written to be read on a forge, into pages of the site.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { root } from '../shared/set-up.mjs';
import { pagesFolder, repositoryUrl, toolsFolder } from './settings.mjs';

/** The list of all documents. */
export const contentsFile = 'docs/README.md';

/** Matches code, which stays as it is, or the target of a link. */
const codeOrTarget = /^ *```[\s\S]*?^ *```|(`+)[^`][\s\S]*?\1|(?<=\]\()([^()\s]+)(?=\))/gm;

/** Writes the home page, the pages in `docs/`, and every document that their links lead to. */
export async function writePages() {
  const files = new Set(documentsIn('docs'));
  for (const file of files) {
    if (file.endsWith('.md')) write(pageOf(file), convert(file, files));
    else cpSync(join(root, file), join(pagesFolder, 'public', file));
  }
  write('index.md', `---\n${readFileSync(join(toolsFolder, 'home.yaml'), 'utf8')}---\n`);
  write('public/logo.svg', await consoleLogo());
}

/** @param {string} folder from the top of the repository */
function documentsIn(folder) {
  const names = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith('.md')).map((name) => posix.join(folder, name));
}

/**
 * Returns the path of a document's page, from the top of the site.
 * @param {string} file from the top of the repository
 */
export function pageOf(file) {
  return `/${file}`
    .replace(/^\/README/, '/getting-started')
    .replace('/README', '/index')
    .replace(/^(.*)\.zh-CN/, '/zh$1')
    .toLowerCase();
}

/**
 * Returns the first heading of a document.
 * @param {string} file from the top of the repository
 */
export function titleOf(file) {
  return /^# (.+)$/m.exec(readFileSync(join(root, file), 'utf8'))?.[1]?.replaceAll('`', '') ?? file;
}

/**
 * @param {string} file
 * @param {Set<string>} files receives the linked documents and images
 */
function convert(file, files) {
  const text = withMarkdownImages(withTitles(readFileSync(join(root, file), 'utf8'), file)).replace(
    codeOrTarget,
    (match, _ticks, target) => (target === undefined ? match : addressOf(match, file, files)),
  );
  const language = file.endsWith('.zh-CN.md') ? 'zh-CN' : 'en';
  // With v-pre, Vue does not evaluate {{ }}.
  return `<div v-pre lang="${language}">\n\n${text}\n\n</div>\n`;
}

/**
 * @param {string} target of a link in `file`
 * @param {string} file
 * @param {Set<string>} files
 */
function addressOf(target, file, files) {
  if (/^([a-z]+:|#)/.test(target)) return target;
  const [path = '', fragment = ''] = target.split(/(?=#)/);
  const linked = posix.join(posix.dirname(file), path);
  const source = [posix.join(linked, 'README.md'), linked].find((name) =>
    existsSync(join(root, name)),
  );
  if (source === undefined) throw new Error(`Cannot convert ${file}: ${target} does not exist`);
  if (!/\.(md|webp|png|gif|svg)$/.test(source)) return `${repositoryUrl}/blob/HEAD/${source}`;
  files.add(source);
  return (source.endsWith('.md') ? pageOf(source) : `/${source}`) + fragment;
}

/**
 * Replaces file names in the text of links by the titles of the documents.
 * @param {string} text
 * @param {string} file
 */
function withTitles(text, file) {
  return text.replace(
    /\[[\w./-]+\.md\](?=\(([\w./-]+\.md))/g,
    (_name, path) => `[${titleOf(posix.join(posix.dirname(file), String(path)))}]`,
  );
}

/**
 * Converts images in HTML to Markdown, whose addresses VitePress adapts. A `<picture>` then follows
 * the theme of the site instead of the system's.
 * @param {string} text
 */
function withMarkdownImages(text) {
  return text
    .replace(
      /<picture>\s*<source [^>]*dark\)" srcset="(.+?)">\s*<img src="(.+?)" alt="(.+?)">\s*<\/picture>/g,
      '<span class="dark-only">![$3]($1)</span><span class="light-only">![$3]($2)</span>',
    )
    .replace(/<a href="(.+?)">\s*<img src="(.+?)"[^>]* alt="(.+?)">\s*<\/a>/g, '[![$3]($2)]($1)');
}

/** Returns the logo of the web console, as SVG. */
async function consoleLogo() {
  const { transform } = await import('esbuild');
  const source = readFileSync(join(root, 'packages/console/src/base/logo.ts'));
  const { code } = await transform(source, { loader: 'ts' });
  const { logoUrl } = /** @type {{ logoUrl: () => string }} */ (
    await import(`data:text/javascript,${encodeURIComponent(code)}`)
  );
  return decodeURIComponent(logoUrl().replace(/^data:.*?,/, ''));
}

/**
 * @param {string} page
 * @param {string} text
 */
function write(page, text) {
  const path = join(pagesFolder, page);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
