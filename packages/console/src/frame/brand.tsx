import { useContext, useEffect } from 'preact/hooks';
import { defaultColour, logoUrl } from '../base/logo.ts';
import { route } from '../base/navigation.ts';
import { linkTo } from '../base/route.ts';
import { clusterName, Visit } from '../data/access.ts';
import { t } from '../language/translate.ts';
import { screenLabels } from './screens.ts';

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
