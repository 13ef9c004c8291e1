/** `#grading/compiler`: builds a program. It needs only esbuild, for which a browser's bundle uses esbuild-wasm. */
export { type BuildCache, buildProgram } from './sandbox/build/build-program.ts';
