/**
 * Tools: the `lockstep` command and what its subcommands do. Only tests and benchmarks import this entry, `#tools`.
 *
 * `cli/` is the only module that prints or exits. `watch/`, `classroom/`, `check/`, `strength/`, `site/` and `etcd/`
 * implement subcommands, and `lab-page/` and `playground/` run in a browser.
 * `figures/` (`#figure`) runs the figures in the lecture notes, and `editor/` (`#editor`) runs a lab's public tests
 * under Vitest. `testing/` (`#testing`) is for the tests that students write themselves.
 */
export { judge } from './check/histories/index.ts';
export { writeFiles } from './classroom/files.ts';
export { courseFiles } from './classroom/student-copy/contents.ts';
export { withRecord } from './classroom/student-copy/record.ts';
export { linkPackages } from './classroom/student-copy/trial.ts';
export { judgeWithEtcd, labWithEtcd, loadEtcd } from './etcd/index.ts';
export { contentTypeOf } from './loopback/index.ts';
export { buildLab, labPage } from './site/lab/index.ts';
export { portedVariantsOf } from './strength/ported-variants.ts';
export { isStale, topicOf, type WatchState } from './watch/state.ts';
export { watchLab } from './watch/watch.ts';
