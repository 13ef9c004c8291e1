/** The head of a page, and pages that need no other file. */
import { createHash } from 'node:crypto';
import { escaped } from '../../views/picture/svg-text.ts';
import { inlineFont } from './font.ts';
import { markFile } from './mark.ts';

/** What a page may do. It can never run a script that it was not written with, or reach another host. */
export interface Policy {
  /** The text of each of its inline scripts. */
  readonly scripts?: readonly string[];
  /** It loads scripts, styles, fonts, images and data from its own site. */
  readonly loadsFiles?: boolean;
  /** It runs the simulator, which needs `eval`. So does a worker made from a blob, which inherits the policy. */
  readonly runsPrograms?: boolean;
}

/** Must run before the first paint, or a dark page would flash white. */
const savedTheme = 'try{const t=localStorage.theme;if(t)document.documentElement.dataset.theme=t}catch{}';

function policyOf({ scripts = [], loadsFiles, runsPrograms }: Policy): string {
  const hashes = [savedTheme, ...scripts].map((it) => `'sha256-${createHash('sha256').update(it).digest('base64')}'`);
  // A page that is opened from disk has no origin that 'self' could match.
  const own = loadsFiles ? ["'self'", 'file:'] : [];
  const sources = {
    'default-src': own,
    'script-src': [...own, ...hashes, ...(runsPrograms ? ["'unsafe-eval'"] : [])],
    'style-src': [...own, "'unsafe-inline'"],
    'img-src': [...own, 'data:'],
    'font-src': [...own, 'data:'],
    'worker-src': runsPrograms ? ['blob:'] : [],
    'object-src': [],
    'base-uri': [],
    'form-action': [],
  };
  return Object.entries(sources)
    .map(([directive, allowed]) => `${directive} ${allowed.join(' ') || "'none'"}`)
    .join('; ');
}

/** The elements that start every `<head>`. `title`: HTML. */
export const headOf = (title: string, policy: Policy | 'none'): string => `<meta charset="utf-8">
${policy === 'none' ? '' : `<meta http-equiv="content-security-policy" content="${policyOf(policy)}">`}
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(markFile)}">
<script>${savedTheme}</script>`;

/** JSON data for the page's script, which reads it with `pageData`. */
export const dataScript = (data: unknown): string =>
  `<script type="application/json" id="data">${JSON.stringify(data).replaceAll('<', '\\u003c')}</script>`;

interface SingleFile extends Omit<Policy, 'scripts'> {
  /** Plain text. */
  readonly title: string;
  /** HTML. */
  readonly body: string;
  readonly style: string;
  readonly script: string;
  readonly data: unknown;
}

export const singleFilePage = ({ title, body, style, script, data, ...policy }: SingleFile): string => `<!doctype html>
<html lang="en">
<head>
${headOf(escaped(title), { ...policy, scripts: [script] })}
<style>${inlineFont()}${style}</style>
</head>
<body>
${body}
${dataScript(data)}
<script>${script}</script>
</body>
</html>
`;
