/** The screens, in the order of the navigation. */
export const screens = ['overview', 'tree', 'locks', 'clients', 'changes', 'member'] as const;

/** The name of a screen in URLs. */
export type Screen = (typeof screens)[number];

/** Parameters of a URL. Those that are undefined, empty or false are left out. */
export type Parameters = Readonly<Record<string, string | number | boolean | undefined>>;

/** The state of the console that a URL holds: `#/tree?path=/app&tab=acl`. */
export interface Route {
  readonly screen: Screen;
  readonly parameters: Readonly<Record<string, string>>;
}

/** Reads the fragment of a URL. Unknown screens lead to the overview. */
export function parseRoute(fragment: string): Route {
  const [, name, query] = /^#\/(\w+)(?:\?(.*))?$/s.exec(fragment) ?? [];
  return {
    screen: screens.find((screen) => screen === name) ?? 'overview',
    parameters: Object.fromEntries(new URLSearchParams(query)),
  };
}

/** The link to a screen. */
export function linkTo(screen: Screen, parameters: Parameters = {}): string {
  return withQuery(`#/${screen}`, parameters);
}

/** Appends a query to `base`. Slashes stay as they are, so that paths are readable. */
export function withQuery(base: string, parameters: Parameters): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value !== undefined && value !== '' && value !== false) query.set(name, String(value));
  }
  return query.size === 0 ? base : `${base}?${String(query).replaceAll('%2F', '/')}`;
}
