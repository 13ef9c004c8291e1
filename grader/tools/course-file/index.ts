/**
 * The course file: the labs and parts that a teacher assigns, with their weights and dates, and the late policy. It
 * drives `handout`, `class`, `gradebook` and the lecture site. Main function: `readCourseFile` (`course-file.ts`).
 */
export {
  type Assignment,
  COURSE_FILE,
  type CourseFile,
  chapterAmong,
  type Entries,
  type LatePolicy,
  loadCourseFile,
  type Points,
  partsIn,
  readCourseFile,
  readEntries,
  releasedOn,
  throwingMistakes,
} from './course-file.ts';
export { guideFiles, MAIN_GUIDE, releasedGuide } from './guides.ts';
export { scheduleOf } from './schedule.ts';
export { DAY, formatTime, localTime, MINUTE, parseTime, type Time, today } from './time.ts';
export { Day, readYaml, Text } from './yaml.ts';
