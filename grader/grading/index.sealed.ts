/** `#grading/sealed`: the sealed loader, for a browser's workers. It has its own entry, because it brings in SES. */
export { loadSealed, sealRealm } from './sandbox/guest/load-sealed.ts';
