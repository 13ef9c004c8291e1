import { courseRoot } from '../../grading/loader/root.ts';
import { Publisher } from '../../teacher/site/publisher.ts';

/** Builds the course's own site. Test files that share a process simulate its figures only once. */
export const coursePublisher = new Publisher(courseRoot);
