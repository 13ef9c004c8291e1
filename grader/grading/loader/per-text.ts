/**
 * The same function of a file, but it runs again only if the file's text has changed since it last returned. One
 * grading reads most files several times, and `check` grades thousands of times. Callers share the result, so they must
 * not change it.
 */
export function oncePerText<Result>(work: (text: string, path: string) => Result): typeof work {
  const latest = new Map<string, { readonly text: string; readonly result: Result }>();
  return (text, path) => {
    const known = latest.get(path);
    if (known?.text === text) return known.result;
    const result = work(text, path);
    latest.set(path, { text, result });
    return result;
  };
}
