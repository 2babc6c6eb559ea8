/** The page for a browser that may not load the console, and so cannot load its files either. */
import { createHash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ApiError } from '../base/api-error.ts';

/** Whether a request is a browser's for a page. Java's HTTP client also accepts HTML. */
export function wantsPage({ method, url = '', headers }: IncomingMessage): boolean {
  const isPage = /^\/(ui(\/.*)?|playground(\/.*)?|\?.*)?$/.test(url);
  return method === 'GET' && isPage && headers.accept?.includes('text/html') === true;
}

/** Sends an error as a page, and closes the connection. */
export function sendRefusalPage(response: ServerResponse, error: ApiError): void {
  const language = /^zh\b/i.test(response.req.headers['accept-language'] ?? '') ? 'zh' : 'en';
  const { lang, title, body } =
    error.code === 'NOTSIGNEDIN'
      ? certificatePages[language]
      : {
          lang: 'en',
          title: 'The console is not available here',
          body: `<p>${escaped(error.message)}</p><p>${escaped(error.hint)}</p>`,
        };
  const hash = createHash('sha256').update(style).digest('base64');
  response.writeHead(error.status, {
    'Content-Type': 'text/html; charset=utf-8',
    'Content-Security-Policy': `default-src 'none'; style-src 'sha256-${hash}'; frame-ancestors 'none'`,
    Connection: 'close',
  });
  response.end(`<!doctype html>
<html lang="${lang}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · Meerkat</title>
<style>${style}</style>
<main><h1>${title}</h1>${body}</main>
</html>
`);
}

function escaped(text: string): string {
  return text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
}

const style = `
:root { color-scheme: light dark; background: Canvas; font: 1rem/1.6 system-ui, sans-serif; }
main { max-width: 38em; margin: 12vh auto; padding: 0 20px; overflow-wrap: anywhere; }
h1 { font-size: 1.5rem; line-height: 1.3; }
li { margin-block: 0.5em; }
code { padding: 1px 5px; border-radius: 4px; background: #8882; }
`;

const certificatePages = {
  en: {
    lang: 'en',
    title: 'This console needs your certificate',
    body: `<p>The browser has presented none. Meerkat knows its users by their certificates.</p>
<ol>
<li>Get your <code>client.p12</code>. <code>meerkat init</code> writes it to <code>clients/&lt;user&gt;/</code>.</li>
<li>Import it in the browser's settings, among your own certificates. Its password is in the file <code>client.password</code> beside it.</li>
<li>Restart the browser, open this address with <code>https://</code>, and choose the certificate.</li>
</ol>
<p>Without a browser, run <code>meerkat status</code> in that directory.</p>`,
  },
  zh: {
    lang: 'zh-CN',
    title: '此控制台需要你的证书',
    body: `<p>浏览器没有出示证书。Meerkat 通过证书识别用户。</p>
<ol>
<li>找到你的 <code>client.p12</code>。<code>meerkat init</code> 将它写入 <code>clients/&lt;user&gt;/</code>。</li>
<li>在浏览器设置中将它导入为个人证书。密码在同一目录下的 <code>client.password</code> 文件中。</li>
<li>重启浏览器，用 <code>https://</code> 打开此地址，并选择该证书。</li>
</ol>
<p>不使用浏览器时，可在该目录中运行 <code>meerkat status</code>。</p>`,
  },
} as const;
