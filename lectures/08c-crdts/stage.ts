/** The words on the stage for this chapter's challenge. */
import type { StageDescription } from '#course';

const verbOf = (type: string): string => (type === 'add' ? 'Add' : 'Remove');

export const stage: StageDescription = {
  fields: ({ status }) => [
    { label: 'set', memory: status.value },
    { label: 'with tags', memory: status.state },
  ],
  message: ({ type, value, tags }) => `${verbOf(type)} ${value}${tags.length > 0 ? `:${tags}` : ', no tags'}`,
  request: ({ type, value }) => `${verbOf(type)} ${value}`,
};
