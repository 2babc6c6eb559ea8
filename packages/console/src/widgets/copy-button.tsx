import { useState } from 'preact/hooks';
import { copy } from '../base/clipboard.ts';
import { limits } from '../base/limits.ts';
import { t } from '../language/translate.ts';
import { Button } from './buttons.tsx';

/** Copies `text` to the clipboard, and confirms it. */
export function CopyButton(props: { text: string; label: string }) {
  const [isCopied, setCopied] = useState(false);
  const confirm = () => {
    setCopied(true);
    setTimeout(() => setCopied(false), limits.confirmationMs);
  };
  return (
    <Button
      look="quiet"
      icon={isCopied ? 'check' : 'copy'}
      label={isCopied ? t('Copied') : props.label}
      onClick={() => copy(props.text) && confirm()}
    />
  );
}
