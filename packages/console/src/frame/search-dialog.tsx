import type { ChildrenPage } from '@meerkat/api';
import { childPath, parentOf, znodeName } from '@meerkat/protocol';
import { useState } from 'preact/hooks';
import { addressFilter, isHexId, userFilter } from '../base/client-names.ts';
import { limits } from '../base/limits.ts';
import { navigate } from '../base/navigation.ts';
import { normalisePath } from '../base/paths.ts';
import { linkTo, type Parameters, type Screen } from '../base/route.ts';
import { znodeUrl } from '../data/request.ts';
import { useQuery } from '../data/use-query.ts';
import { t } from '../language/translate.ts';
import { Dialog } from '../widgets/dialog.tsx';
import { Icon } from '../widgets/icon.tsx';

interface Suggestion {
  readonly screen: Screen;
  readonly text: string;
  readonly parameters: Parameters;
}

/** Leads to a znode, a session, a transaction or a client. Completes paths. */
export function SearchDialog({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState('');
  const [chosen, setChosen] = useState(0);
  // A name can end with a blank.
  const suggestions = useSuggestions(text.includes('/') ? text.trimStart() : text.trim());
  const active = suggestions[chosen];
  const type = (next: string) => {
    setText(next);
    setChosen(0);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.isComposing || active === undefined) return;
    const isAtEnd = (event.target as HTMLInputElement).selectionStart === text.length;
    if (event.key === 'ArrowDown') setChosen(Math.min(chosen + 1, suggestions.length - 1));
    else if (event.key === 'ArrowUp') setChosen(Math.max(chosen - 1, 0));
    else if (event.key === 'ArrowRight' && isAtEnd && active.screen === 'tree')
      type(childPath(active.text, ''));
    else if (event.key === 'Enter') {
      onClose();
      navigate(linkTo(active.screen, active.parameters));
    } else return;
    event.preventDefault();
  };
  return (
    <Dialog title={t('Path or search')} onClose={onClose}>
      <input
        type="text"
        role="combobox"
        class="search-field"
        spellcheck={false}
        aria-label={t('Path or search')}
        aria-expanded="true"
        aria-controls="suggestions"
        aria-activedescendant={active && `suggestion-${chosen}`}
        placeholder={t('Path, session id, zxid, address or user')}
        value={text}
        onInput={(event) => type(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <div id="suggestions" class="suggestions" role="listbox" aria-label={t('Suggestions')}>
        {suggestions.map((one, index) => (
          <a
            key={one.text}
            id={`suggestion-${index}`}
            role="option"
            aria-selected={one === active}
            tabIndex={-1}
            href={linkTo(one.screen, one.parameters)}
            onClick={onClose}
          >
            <Icon name={one.screen} />
            {one.text}
          </a>
        ))}
      </div>
      <small>{t('Enter opens the entry. The right arrow lists its children.')}</small>
    </Dialog>
  );
}

function useSuggestions(text: string): Suggestion[] {
  const parent = normalisePath(parentOf(`/${text}`));
  const url = znodeUrl(parent, {
    children: true,
    prefix: znodeName(text),
    limit: limits.suggestions,
  });
  const query = useQuery<ChildrenPage>(url);
  if (isHexId(text)) {
    return [
      { screen: 'clients', text: t('Session {id}', { id: text }), parameters: { session: text } },
      {
        screen: 'changes',
        text: t('Transaction {zxid}', { zxid: text }),
        parameters: { from: text, to: text },
      },
    ];
  }
  const names = (query.url === url && query.data?.children) || [];
  const paths = names.map((name) => childPath(parent, name));
  const isPath = text === '' || text.includes('/');
  // Enter opens the typed path, even if it does not exist and a longer one does.
  const znodes = (isPath ? [...new Set([normalisePath(text), ...paths])] : paths).map(
    (path): Suggestion => ({ screen: 'tree', text: path, parameters: { path } }),
  );
  return isPath ? znodes : [...znodes, { screen: 'clients', ...clientsOf(text) }];
}

function clientsOf(text: string): Omit<Suggestion, 'screen'> {
  const [address, user] = [{ address: text }, { user: text }];
  if (addressFilter(text).endpoint)
    return { text: t('Clients at {address}', address), parameters: address };
  if (/^[\d.]+$|^[[\]\da-f.]*:[[\]\da-f.:]*$/.test(text))
    return { text: t('Clients with {address} in their address', address), parameters: address };
  if (userFilter(text).identity)
    return { text: t('Clients of the user {user}', user), parameters: user };
  return { text: t('Clients with {user} in their user', user), parameters: user };
}
