export { consoleSite, playgroundSite } from './sites.ts';
export type { StaticSite } from './static-site.ts';
