import type { ZnodeData } from '@meerkat/api';
import { useEffect, useState } from 'preact/hooks';
import { decode, gunzip, isGzip } from './bytes.ts';

/** Returns the text in gzip data once it is unpacked, and any other data as it is. */
export function useUnpacked(packed: ZnodeData): ZnodeData {
  const [result, setResult] = useState<{ of: string | null; text: string | undefined }>();
  useEffect(() => {
    const bytes = decode(packed);
    if (isGzip(bytes)) void gunzip(bytes).then((text) => setResult({ of: packed.data, text }));
  }, [packed.data]);
  const text = result?.of === packed.data ? result.text : undefined;
  return text === undefined ? packed : { data: text, encoding: 'utf8' };
}
