/** Loads a script that sets `document.currentScript.data`: unlike `fetch`, this works in a page opened from disk. */
export const load = <Data>(src: string): Promise<Data> =>
  new Promise((resolve, reject) => {
    const script: HTMLScriptElement & { data?: Data } = Object.assign(document.createElement('script'), { src });
    script.addEventListener('load', () => resolve(script.data as Data)); // the publisher has written it
    script.addEventListener('error', reject);
    document.head.append(script);
  });
