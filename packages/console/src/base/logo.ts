/** The colour of the logo, unless a cluster has its own. */
export const defaultColour = '#b9772e';

/** A meerkat on watch. */
export function logoUrl(colour = defaultColour): string {
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">
<rect width="32" height="32" rx="8" fill="${colour}"/>
<path fill="#fff" d="M8 32c.3-6 2.6-9.5 2.2-14C8.5 14.5 8 7 15.5 6.5c3-.2 4.8 1.3 6.2 2.7l5 2c.3 2.5-4 4.3-7.2 5.6-.8 4 2.5 8 2.5 15.2z"/>
<g fill="#221c16"><ellipse cx="18" cy="10.8" rx="2.2" ry="1.6" transform="rotate(20 18 10.8)"/>
<ellipse cx="10.4" cy="11.6" rx="1.5" ry="2"/><circle cx="26" cy="11.6" r="1.2"/></g></svg>`;
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}
