import { clientsTexts } from './chinese-clients.ts';
import { clusterTexts } from './chinese-cluster.ts';
import { frameTexts } from './chinese-frame.ts';
import { pastTexts } from './chinese-past.ts';
import { treeTexts } from './chinese-tree.ts';
import { writeTexts } from './chinese-writes.ts';

/** Simplified Chinese for each English text. Only browsers that need it load this module. */
export const chinese = {
  ...frameTexts,
  ...clusterTexts,
  ...clientsTexts,
  ...treeTexts,
  ...writeTexts,
  ...pastTexts,
};
