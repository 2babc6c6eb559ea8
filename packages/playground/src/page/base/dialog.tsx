import { type DialogProps, Modal } from '@meerkat/console/shared';
import { t } from './language.ts';

/** A modal dialog in the language of the page. */
export function Dialog(props: DialogProps) {
  return <Modal {...props} closeLabel={t('Close', '关闭')} />;
}
