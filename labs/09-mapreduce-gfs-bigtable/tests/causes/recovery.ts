/** What a failing run of parts C and D shows about a recovery that costs too much, or does not end. */

import { outputs, received, sent, showName, showValue } from '#course';
import { entriesIn, manifestsIn, optionsOf, type Run, requestsIn } from './bigtable.ts';
import { repetition, secondHalf } from './run.ts';

export function longReplay(run: Run): string | undefined {
  const [read] = run.second ? received([run.second], 'read') : [];
  if (read === undefined) return undefined;
  const { file, from = 0 } = read.message;
  const manifest = manifestsIn(run).findLast(({ by }) => by.n < read.n);
  // A design with several logs has other ways to skip entries.
  if (manifest !== undefined && manifest.log !== file) return undefined;
  if (manifest !== undefined && manifest.redo > from)
    return (
      `${read.from} reads ${showName(file)} from entry ${from}, ` +
      `although the manifest of #${manifest.by.n} has the redo point ${manifest.redo}.`
    );
  const appends = entriesIn(run)
    .filter((it) => it.file === file)
    .slice(from)
    .map(({ by }) => by);
  const { memtableSize } = optionsOf(run);
  const generations = received(appends, 'append').map(({ message }) => message.generation);
  if (
    generations.length > memtableSize &&
    generations.every((it) => generations.filter((other) => other === it).length < memtableSize)
  )
    return (
      `From #${appends[0]?.n} on, ${new Set(generations).size} generations add to the log, and the redo point ` +
      'never passes their entries. None of them adds a whole memtable, but replayed entries fill it too.'
    );
  const last = run.senderOf(appends.at(-1));
  const answered = last ? received(run.bootUpTo(last), 'reply').map((it) => run.senderOf(it)) : [];
  const { length } = appends.filter(
    (it) => run.senderOf(it)?.boot === last?.boot && it.from === last?.node && !answered.includes(it),
  );
  if (last && length > 2 * memtableSize)
    return (
      `By #${last.n}, ${last.node} has sent ${length} entries to the log for which it has no reply yet. ` +
      'A successor has to replay all of them.'
    );
  return undefined;
}

export function surplusTables(run: Run): string | undefined {
  const manifest = manifestsIn(run).at(-1);
  if (manifest === undefined) return undefined;
  const { tables, by } = manifest;
  if (tables.length > optionsOf(run).tablesMax)
    return `The last manifest (#${by.n}) names ${tables.length} tables, which is more than \`tablesMax\`.`;
  const gone = outputs(run.handlers, 'removed', 'renamed').map(({ value }) => value.file);
  const unused = entriesIn(run).find(({ file, isLog }) => !isLog && !tables.includes(file) && !gone.includes(file));
  return unused && `The last manifest (#${by.n}) does not name ${showName(unused.file)}, but that table still exists.`;
}

/** A table that is missing or exists already, unless the server that found this had got over it before the wait. */
function fileError(run: Run): string | undefined {
  const naming = (file: string) =>
    manifestsIn(run).findLast((it) => [...it.tables, ...(it.split?.tables ?? [])].includes(file));
  const since = run.wait?.since ?? 0;
  const replies = sent(run.handlers, 'reply');
  const last = replies.findLast(({ by, to, message }) => {
    if (
      message.error !== 'exists' &&
      !(message.error === 'missing' && by.message?.type === 'read' && naming(message.file))
    )
      return false;
    return by.n > since || !outputs(run.handlers, 'ok', 'row').some((it) => it.by.node === to && it.by.n > by.n);
  });
  if (last === undefined) return undefined;
  // A table that could not be created is often missed later.
  const {
    to,
    by,
    message: { error, file },
  } = replies.find((it) => it.message.file === last.message.file && it.message.error === 'exists') ?? last;
  const change = outputs(run.handlers, 'created', 'appended', 'renamed', 'removed').findLast(
    (it) => (it.value.file === file || ('to' in it.value && it.value.to === file)) && it.by.n < by.n,
  );
  const history =
    change === undefined
      ? 'has not been created'
      : `was ${change.value.type === 'appended' ? 'written' : change.value.type} in #${change.by.n}`;
  const named = error === 'missing' ? `The manifest of #${naming(file)?.by.n} names that file, which` : 'That file';
  return (
    `${to}'s \`${by.message?.type}\` of ${showName(file)} fails with \`${error}\` in #${by.n}. ` +
    `${named} ${history}.`
  );
}

/** A table that is not what the manifest says, or a lock that nobody gets and keeps. */
export function stalledTablet(run: Run): string | undefined {
  const error = fileError(run);
  if (error !== undefined) return error;
  const late = secondHalf(run, run.wait?.since);
  const denials = received(late, 'denied').filter(({ message }) => message.generation > 0);
  const [denial] = repetition(denials, ({ message }) => message.generation);
  const renewals = sent(late, 'keepAlive').filter(({ message }) => message.generation === denial?.message.generation);
  if (denial && renewals.some(({ by }) => by.n > denial.n))
    return (
      `${denial.node} keeps sending \`keepAlive\` for generation ${denial.message.generation}, ` +
      `although Chubby answers \`denied\` (#${denial.n}).`
    );
  const locks = new Set(sent(run.handlers, 'granted').map(({ message }) => message.lock));
  if (locks.size === 0) return 'No `acquire` reaches Chubby.';
  const requests = requestsIn(run);
  const splits = requests.flatMap((it) => (it.type === 'split' ? it : []));
  const wanted = new Set(sent(late, 'acquire', 'keepAlive').map(({ message }) => message.lock));
  const abandoned = [...locks].find((lock) => !wanted.has(lock));
  // A design may stop using a lock, as long as there is one for each tablet.
  if (abandoned !== undefined && wanted.size < (splits.length > 0 ? 2 : 1)) {
    const last = sent(run.handlers, 'acquire', 'keepAlive').findLast(({ message }) => message.lock === abandoned);
    return `After #${last?.by.n}, no server asks for the lock ${showValue(abandoned)} or keeps it alive.`;
  }
  const request = requests.at(-1);
  const split = outputs(run.handlers, 'ok').find(({ value }) => splits.some((it) => it.id === value.id));
  const isUpper =
    request && 'row' in request && request.type !== 'split' && splits.some(({ row }) => request.row >= row);
  if (split && isUpper && locks.size === 1)
    return `The split is acknowledged in #${split.by.n}, but no server ever asks for a second lock.`;
  const extensions = sent(late, 'extended');
  const unkept = received(late, 'granted').filter(
    ({ message }) => !extensions.some((it) => it.message.lock === message.lock),
  );
  const [grant, next] = repetition(unkept, ({ message }) => message.lock);
  if (grant && next)
    return (
      `Chubby grants the lock ${showValue(grant.message.lock)} in #${run.senderOf(grant)?.n} ` +
      `and again in #${run.senderOf(next)?.n}, but no server keeps it alive.`
    );
  return undefined;
}
