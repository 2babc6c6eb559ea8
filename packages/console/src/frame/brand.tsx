import { useContext, useEffect } from 'preact/hooks';
import { route } from '../base/navigation.ts';
import { linkTo } from '../base/route.ts';
import { clusterName, Visit } from '../data/access.ts';
import { t } from '../language/translate.ts';
import { screenLabels } from './screens.ts';

const defaultColour = '#b9772e';

/** The logo and the name of the cluster in its colour. Also sets the title and icon of the page. */
export function Brand() {
  const { server } = useContext(Visit);
  const name = server ? clusterName(server) : '';
  const wanted = server?.clusterColor ?? '';
  const colour = CSS.supports('color', wanted) ? wanted : defaultColour;
  const title = [name, t(screenLabels[route.value.screen].title), 'Meerkat']
    .filter(Boolean)
    .join(' · ');
  useEffect(() => {
    document.title = title;
    document.documentElement.style.setProperty('--cluster', colour);
    document.querySelector('link[rel=icon]')?.setAttribute('href', logoUrl(colour));
  }, [title, colour]);
  return (
    <a class="brand" href={linkTo('overview')}>
      <img src={logoUrl(colour)} width={28} height={28} alt="" />
      <span class="product">Meerkat</span>
      <strong>{name}</strong>
    </a>
  );
}

/** A meerkat on watch. */
function logoUrl(colour: string): string {
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">
<rect width="32" height="32" rx="8" fill="${colour}"/>
<path fill="#fff" d="M8 32c.3-6 2.6-9.5 2.2-14C8.5 14.5 8 7 15.5 6.5c3-.2 4.8 1.3 6.2 2.7l5 2c.3 2.5-4 4.3-7.2 5.6-.8 4 2.5 8 2.5 15.2z"/>
<g fill="#221c16"><ellipse cx="18" cy="10.8" rx="2.2" ry="1.6" transform="rotate(20 18 10.8)"/>
<ellipse cx="10.4" cy="11.6" rx="1.5" ry="2"/><circle cx="26" cy="11.6" r="1.2"/></g></svg>`;
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}
