import type { ZnodeData } from '@meerkat/api';
import { readableData } from '@meerkat/api/text';
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { route, setParameters } from '../base/navigation.ts';
import { useStore } from '../base/store.ts';
import { formatBytes } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Choice } from '../widgets/buttons.tsx';
import { Empty } from '../widgets/layout.tsx';
import { Notice } from '../widgets/status.tsx';
import { decode, gunzip, hexDump, isGzip, visibleText } from './bytes.ts';
import { Code } from './code.tsx';
import { isJson } from './json.ts';

/** The data of a znode, in the most readable form or in the one that the route names. */
export function DataView({ data, encoding, actions }: ZnodeData & { actions: ComponentChildren }) {
  const wanted = useStore(route).parameters.view;
  const { bytes, hasJson } = useMemo(
    () => ({ bytes: decode({ data, encoding }), hasJson: isJson(data ?? '') }),
    [data, encoding],
  );
  const readable = useMemo(
    () => (encoding === 'utf8' ? null : readableData(bytes)),
    [bytes, encoding],
  );
  if (!data) return <Empty icon="tree" title={t('This znode has no data.')} />;

  const views: [string, string][] = [['hex', t('Hex')]];
  views.splice(encoding === 'utf8' ? 0 : 1, 0, ['text', t('Text')]);
  if (readable?.form === 'protobuf') views.unshift(['protobuf', 'Protobuf']);
  if (readable?.form === 'strings') views.unshift(['strings', t('Strings')]);
  if (hasJson) views.unshift(['json', 'JSON']);
  if (isGzip(bytes)) views.unshift(['gzip', t('Unpacked gzip')]);
  const [view] = views.find(([name]) => name === wanted) ?? views[0] ?? ['hex'];
  return (
    <div class="stack">
      <div class="controls apart">
        <Choice
          label={t('Show data as')}
          value={view}
          options={views}
          onChange={(next) => setParameters({ view: next })}
        />
        <div class="controls">{actions}</div>
      </div>
      {view === 'json' && <Code label={t('Data')} text={data} as="json" />}
      {view === 'text' && <Code label={t('Data')} text={visibleText(bytes)} />}
      {view === 'protobuf' && <Code label={t('Data')} text={readable?.text ?? ''} as="json" />}
      {view === 'strings' && <Code label={t('Data')} text={readable?.text ?? ''} />}
      {view === 'hex' && <Hex bytes={bytes} />}
      {view === 'gzip' && <Unpacked key={data} bytes={bytes} />}
    </div>
  );
}

function Hex({ bytes }: { bytes: Uint8Array }) {
  const dump = useMemo(() => hexDump(bytes), [bytes]);
  const size = formatBytes(limits.hexBytes);
  return (
    <>
      <Code label={t('Data')} text={dump} as="columns" />
      {bytes.length > limits.hexBytes && (
        <p class="muted">
          {t('The first {size} are shown. Download the data to see all.', { size })}
        </p>
      )}
    </>
  );
}

function Unpacked({ bytes }: { bytes: Uint8Array<ArrayBuffer> }) {
  const [text, setText] = useState<string | undefined>('');
  useEffect(() => void gunzip(bytes).then(setText), [bytes]);
  if (text !== undefined)
    return <Code label={t('Data')} text={text} as={isJson(text) ? 'json' : 'text'} />;
  const size = formatBytes(limits.unpackedBytes);
  return (
    <Notice tone="warning">
      {t('Cannot unpack the data: it is damaged or larger than {size}. Download it instead.', {
        size,
      })}
    </Notice>
  );
}
