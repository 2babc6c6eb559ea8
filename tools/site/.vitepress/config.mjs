import { pagesFolder, siteFolder, version } from '../settings.mjs';
import { apiSidebar, documentSidebar } from '../sidebar.mjs';

export default {
  title: 'Meerkat',
  description: 'Apache ZooKeeper, in TypeScript',
  srcDir: pagesFolder,
  outDir: siteFolder,
  metaChunk: true,
  /** @param {{ siteData: { base: string } }} context */
  transformHead: ({ siteData }) => [['link', { rel: 'icon', href: `${siteData.base}logo.svg` }]],
  markdown: {
    anchor: { slugify },
    attrs: { disable: true },
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
  },
  // The search index is large, and is loaded only for a search.
  vite: { build: { chunkSizeWarningLimit: 2500 } },
  themeConfig: {
    logo: '/logo.svg',
    nav: [
      { text: 'Guides', link: '/docs/guides/tutorial', activeMatch: '^/docs/guides/' },
      { text: 'Reference', link: '/docs/reference/glossary', activeMatch: '^/docs/reference/' },
      { text: 'Internals', link: '/docs/internals/design', activeMatch: '^/docs/internals/' },
      { text: 'API', link: '/api/@meerkat/client/', activeMatch: '^/api/' },
      // With a target, the router leaves the link to the browser.
      { text: 'Playground', link: '/playground/', target: '_self' },
      {
        text: version,
        items: [
          { text: 'Changelog', link: '/changelog' },
          { text: 'All documents', link: '/docs/' },
          { text: '中文简介', link: '/zh/getting-started' },
        ],
      },
    ],
    sidebar: { '/api/': apiSidebar(), '/': documentSidebar() },
    outline: [2, 3],
    docFooter: { prev: false, next: false },
    search: {
      provider: 'local',
      options: {
        miniSearch: {
          options: { tokenize },
          searchOptions: { combineWith: 'AND', fuzzy: 0.1, boostDocument },
        },
      },
    },
  },
};

/**
 * Returns the anchor that forges give to a heading, so that links work in both places.
 * @param {string} heading
 */
function slugify(heading) {
  return heading
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');
}

// VitePress sends the source of the next functions to the browser: they must be self-contained.

/**
 * Splits text into words. Chinese has no spaces, and is split into overlapping pairs of characters.
 * @param {string} text
 */
function tokenize(text) {
  const spaced = text.replace(
    /\p{sc=Han}+/gu,
    (run) => ` ${run.replace(/(?<=.).(?=.)/gu, '$& $&')} `,
  );
  return spaced.match(/[\p{L}\p{N}]+/gu) ?? [];
}

/**
 * Ranks the manual above the API reference, the internals and the changelog.
 * @param {string} address
 */
function boostDocument(address) {
  return /\/(api\/|internals\/|contributing\.|changelog\.)/.test(address) ? 0.3 : 1;
}
