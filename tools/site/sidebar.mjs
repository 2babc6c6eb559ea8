import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root } from '../shared/set-up.mjs';
import { contentsFile, pageOf, titleOf } from './pages.mjs';

/** Titles that would be unclear in the sidebar. */
const titles = new Map([
  ['README.md', 'Introduction'],
  ['README.zh-CN.md', '简介（中文）'],
]);

/** Returns the groups in the list of documents: each has a heading and links. */
export function documentSidebar() {
  const [, ...groups] = readFileSync(join(root, contentsFile), 'utf8').split(/^## /m);
  return groups.map((group, index) => ({
    text: group.slice(0, group.indexOf('\n')),
    collapsed: index > 0,
    items: [...group.matchAll(/\]\(([^()]+\.md)\)/g)].map(([, target = '']) => {
      const file = posix.join(posix.dirname(contentsFile), target);
      const text = titles.get(file) ?? titleOf(file);
      return { text, link: pageOf(file).replace(/(index)?\.md$/, '') };
    }),
  }));
}

/** Returns the modules of the API reference. Their pages list the exports. */
export function apiSidebar() {
  const modules = ['client', 'client/recipes', 'client/opentelemetry', 'testing'];
  const items = modules.map((name) => ({ text: name, link: `/api/@meerkat/${name}/` }));
  return [{ text: 'API of @meerkat', items }];
}
