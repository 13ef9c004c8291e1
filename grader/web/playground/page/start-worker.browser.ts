/** Resolves once the script has loaded. No program has run yet, so a slow machine may take as long as it needs. */
export async function startWorker(code: string): Promise<Worker> {
  const script = URL.createObjectURL(new Blob([code], { type: 'text/javascript' }));
  const worker = new Worker(script);
  await new Promise((resolve, reject) => {
    worker.onmessage = resolve;
    worker.onerror = ({ message }) => {
      worker.terminate();
      reject(new Error(message ?? 'Its worker did not start.'));
    };
  }).finally(() => URL.revokeObjectURL(script));
  return worker;
}
