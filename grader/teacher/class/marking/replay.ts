/** Plays a student's moves on the exam's flaws, as the lab has them now. */
import { UsageError } from '../../../grading/course/errors.ts';
import { resolveLab } from '../../../grading/loader/labs.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { renaming } from '../../../web/exam/renaming.ts';
import type { Position } from '../../../web/playground/challenge/position.ts';
import { loadFlaws, type ProvenFlaw } from '../../check/flaws.ts';
import { type Answer, type Assessment, subjectOf } from './assessment.ts';

/** It loads each lab's flaws once, because that takes a second or more. */
export class Replayer {
  private readonly flaws = new Map<string, readonly ProvenFlaw[]>();

  /** `moves` and the result have the student's node names. Throws a UsageError or a CourseError. */
  async positionAfter(moves: readonly string[], { exam }: Answer, { name }: Assessment): Promise<Position> {
    const lab = resolveLab(subjectOf(name).slice(0, 2));
    const flaws = this.flaws.get(lab) ?? (await loadFlaws(loadManifest(lab)));
    this.flaws.set(lab, flaws);
    const flaw = flaws.find(({ variant }) => variant === exam?.flaw.variant);
    if (exam === undefined || flaw === undefined) throw new UsageError('The lab no longer has this flaw.');
    const rename = renaming(exam.flaw.nodes, exam.set.numbers);
    return rename(flaw.game.position(rename(moves)));
  }
}
