/** Sums up a topic, or a whole report, in one line. */
import type { GradeReport } from '../../grading/judge/report.ts';
import { placeText } from './entries.ts';
import { countRepeats } from './layout.ts';
import { stepWords } from './next-step.ts';
import { cannotRunWords, problemsOf } from './problems.ts';
import { plural, type Standing, sanitised } from './style.ts';
import { scoreSentence } from './text.ts';
import { isDone, openRules, type Topic, topicsOf } from './topics.ts';
import { todosOf, todoText } from './unstarted.ts';

export interface TopicSummary {
  readonly standing: Standing;
  readonly title: string;
  readonly text: string;
}

export function topicSummary(report: GradeReport, topic: Topic): TopicSummary {
  switch (topic.kind) {
    case 'problems': {
      const [first] = problemsOf(report);
      const text = first === undefined ? '' : `${placeText(first, '')}: ${first.text}`;
      return { standing: 'rejected', title: cannotRunWords(report), text };
    }
    case 'failure':
      return { standing: topic.failure.verdict, title: topic.id, text: countRepeats(topic.failure.because) };
    case 'next-step': {
      const { step } = topic;
      const title = stepWords(step);
      if (!step.isAttempted) return { standing: 'todo', title, text: step.title };
      const standing = step.failure.verdict === 'threw' ? 'threw' : 'violated';
      return { standing, title, text: countRepeats(step.failure.because) };
    }
    case 'todo':
      return { standing: 'todo', title: 'Still to do', text: todoText(todosOf(report, topic.part)[0]?.because ?? '') };
    case 'open': {
      const ids = openRules(topic.part).map(({ id }) => id);
      return {
        standing: 'not-established',
        title: `${plural(ids.length, 'rule')} untested`,
        text: ids.join(', '),
      };
    }
    case 'bonus':
      return { standing: 'todo', title: 'Optional', text: topic.part.title };
    default:
      return topic satisfies never;
  }
}

/** One sentence for a status line: the first topic. */
export function headlineOf(report: GradeReport): { standing: 'passed' | 'todo' | 'failed'; text: string } {
  const [topic] = topicsOf(report);
  if (topic === undefined || isDone(report))
    return { standing: 'passed', text: `No test failed. ${scoreSentence(report)}` };
  const { standing, title, text } = topicSummary(report, topic);
  const sentence = topic.kind === 'next-step' ? `${title} ${text}` : `${title}: ${text}`;
  return { standing: standing === 'todo' ? 'todo' : 'failed', text: sanitised(sentence, true) };
}
