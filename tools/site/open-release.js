// Runs in the site's playground. Seeds and actions replay exactly only in the release that recorded
// them, so a link of another release opens the playground of that release, if the site has it.
const { version } = document.currentScript.dataset;

async function openRelease() {
  const { hash } = location;
  const wanted = new URLSearchParams(hash.slice(1)).get('v') ?? version;
  if (wanted === version || !/^\d+\.\d+\.\d+$/.test(wanted)) return;
  const response = await fetch(`${wanted}/`, { method: 'HEAD' }).catch(() => null);
  if (response?.ok) location.replace(`${wanted}/${hash}`);
}

addEventListener('hashchange', () => void openRelease());
void openRelease();
