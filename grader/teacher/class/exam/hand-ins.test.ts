import { expect, test } from 'vitest';
import { transcriptOf } from '#dev/transcript';
import { checkFile, type ReceivedFile } from './hand-ins.ts';
import { ada, bob, record } from './record.fixture.ts';

const blank = { moves: [], cause: '' };
const playing = (...moves: string[]) => ({ answers: [{ moves, cause: ' Why. ' }, blank] });
const textOf = (changes: object = {}) =>
  JSON.stringify({ exam: record.name, student: ada.id, code: ada.code, ...playing('s11 to s21'), ...changes });
const check = (file: Partial<ReceivedFile>) => checkFile({ label: 'a.json', text: textOf(), ...file }, record);

test('a file counts for the student whose code and id it has', () => {
  for (const uploader of [undefined, { name: 'A', exams: [bob, ada] }])
    expect(check({ uploader, text: `\ufeff${textOf()}` })).toEqual({
      kind: 'accepted',
      label: 'a.json',
      exam: ada,
      answers: [{ moves: ['s11 to s21'], cause: 'Why.' }, blank],
    });
});

test('any other file counts for nobody, but is listed for each possible owner', async () => {
  const cases: [string, Partial<ReceivedFile>, (typeof ada)[]][] = [
    ['the page', { label: 'a.HTM', text: `<p>${bob.code}` }, [bob]],
    ['unread', { label: 'a.html.json', text: '', problem: 'is too large' }, []],
    ['one answer', { text: textOf({ answers: [blank] }) }, [ada]],
    ['empty answers', { text: textOf({ answers: [{}, {}] }) }, [ada]],
    ['another exam', { text: textOf({ exam: 'exam 04' }) }, [ada]],
    ['an unknown code', { text: textOf({ code: '' }) }, []],
    ['another id', { text: textOf({ student: 'bob' }) }, [ada]],
    ["another id, and that student's nodes", { text: textOf({ student: 'bob', ...playing('s12', 's22') }) }, [ada]],
    ['another id, and one node', { text: textOf({ student: 'bob', ...playing('s12') }) }, [ada]],
    ['another id, and mixed nodes', { text: textOf({ student: 'bob', ...playing('s12', 's23') }) }, [ada]],
    ['another uploader', { uploader: { name: 'Sam', exams: [bob] } }, [ada, bob]],
    ['an unknown uploader', { uploader: { name: 'Eve', exams: [] } }, [ada]],
  ];
  const transcript = transcriptOf(
    cases.map(([title, file, exams]) => {
      const checked = check(file);
      expect(checked, title).toMatchObject({ kind: 'rejected', exams });
      return [title, 'why' in checked ? [checked.why] : []];
    }),
  );
  await expect(transcript).toMatchFileSnapshot('golden/rejected.txt');
});
