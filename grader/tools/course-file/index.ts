/**
 * The course file: the labs and parts that a teacher assigns, with their weights and dates, and the late policy. It
 * drives `handout`, `class`, `gradebook` and the lecture site. Main function: `readCourseFile` (`course-file.ts`).
 */

export { labAndPart } from './assignment-name.ts';
export { type Assignment, assignmentOf, solvedBy, testedParts } from './assignments.ts';
export {
  type CourseFile,
  chapterAmong,
  loadCourseFile,
  type MarkColumn,
  partsIn,
  readCourseFile,
  releasedOn,
} from './course-file.ts';
export { COURSE_FILE, type Entries, type Points, readEntries, throwingMistakes } from './entries.ts';
export { guideFiles, MAIN_GUIDE, releasedGuide } from './guides.ts';
export { type LatePolicy, lastDayFor } from './late-policy.ts';
export { checkDate, farFrom } from './period.ts';
export { scheduleOf } from './schedule.ts';
export { DAY, formatTime, GAP_MAX, localTime, MINUTE, parseTime, type Time, today } from './time.ts';
export { Day, readYaml, Text } from './yaml.ts';
