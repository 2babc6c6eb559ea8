import { Button, copy, Notice } from '@meerkat/console/shared';
import { useState } from 'preact/hooks';
import { Dialog } from '../base/dialog.tsx';
import { t } from '../base/language.ts';

/** Shows the link to the moment at which the dialog has opened. */
export function ShareDialog(props: { link: () => string | null; onClose: () => void }) {
  const [url] = useState(props.link);
  const [isCopied, setCopied] = useState(false);
  return (
    <Dialog title={t('Share this moment', '分享这一时刻')} onClose={props.onClose}>
      {url === null ? (
        <Notice tone="warning">
          {t(
            'The actions up to this moment do not fit into a link. Go back to an earlier moment, and share that.',
            '到这一时刻为止的操作太多，链接放不下。请回到更早的时刻再分享。',
          )}
        </Notice>
      ) : (
        <>
          <p class="muted">
            {t(
              'The link repeats the simulation up to this moment, message for message. Nothing is uploaded.',
              '打开链接会逐条消息地重演到这一时刻。不会上传任何内容。',
            )}
          </p>
          <div class="controls share-link">
            <input
              readOnly
              aria-label={t('Link', '链接')}
              value={url}
              onFocus={(event) => event.currentTarget.select()}
            />
            <Button
              look="primary"
              icon={isCopied ? 'check' : 'copy'}
              onClick={() => setCopied(copy(url))}
            >
              {isCopied ? t('Copied', '已复制') : t('Copy', '复制')}
            </Button>
          </div>
        </>
      )}
    </Dialog>
  );
}
