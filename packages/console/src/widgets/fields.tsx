import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { route, setParameters } from '../base/navigation.ts';
import type { Parameters } from '../base/route.ts';
import { useStore } from '../base/store.ts';
import { t } from '../language/translate.ts';
import { Button } from './buttons.tsx';
import { Icon } from './icon.tsx';
import { Prose } from './values.tsx';

interface FieldProps {
  label: string;
  value: string;
  onInput: (value: string) => void;
  autocomplete?: 'username' | 'current-password';
}

/** A text field of a form. */
export function Field({ label, value, onInput, autocomplete }: FieldProps) {
  const attributes = { value, spellcheck: false, autocomplete: autocomplete ?? 'off' };
  return (
    <label class="field">
      <span>
        <Prose text={label} />
      </span>
      <input
        {...attributes}
        {...(autocomplete === 'current-password' ? { type: 'password' } : { type: 'text' })}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
    </label>
  );
}

interface FilterProps {
  label: string;
  parameter: string;
  /** Further parameters that are set with it. */
  also?: Parameters;
}

/** A text field that sets a parameter of the route, and returns to the first page. */
export function Filter({ label, parameter, also }: FilterProps) {
  const applied = useStore(route).parameters[parameter] ?? '';
  const [typed, setTyped] = useState(applied);
  useLayoutEffect(() => setTyped(applied), [applied]);
  useEffect(() => {
    if (typed === applied) return undefined;
    const apply = () => setParameters({ ...also, [parameter]: typed, page: undefined });
    const timer = setTimeout(apply, limits.typingMs);
    return () => clearTimeout(timer);
  }, [typed, applied, parameter]);
  return (
    <span class="filter">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        spellcheck={false}
        value={typed}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
    </span>
  );
}

/** Moves through the pages of a list. The parameter `page` of the route holds the position. */
export function Pager({ next }: { next: string | null | undefined }) {
  const { page } = useStore(route).parameters;
  if (!page && !next) return null;
  return (
    <div class="controls end">
      <Button disabled={!page} onClick={() => setParameters({ page: undefined })}>
        {t('First page')}
      </Button>
      <Button disabled={!next} onClick={() => setParameters({ page: next ?? undefined })}>
        {t('Next page')}
      </Button>
    </div>
  );
}
