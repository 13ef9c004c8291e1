/** The words on the stage for this chapter's challenge. A tag is a counter and the name of a writer, such as 1a. */
import { asSeats, type StageDescription } from '#course';

export const stage: StageDescription = {
  fields({ node, status: { value, tag }, sent, received }, nodes) {
    const isWriting = sent.some(({ message }) => message.type === 'store');
    const replied = received.filter(({ message }) => message.type === 'stored').map(({ from }) => from);
    const majority = Math.floor(nodes.length / 2) + 1;
    return [
      { label: 'value', memory: `${value ?? 'none'}` },
      { label: 'tag', memory: value === null ? 'none' : tag },
      { label: 'acknowledged', memory: isWriting ? asSeats([node, ...replied], majority) : undefined },
    ];
  },
  message({ type, copy }) {
    if (type === 'query') return 'Your tag?';
    if (type === 'copy') return `My tag is ${copy.counter}${copy.writer}`;
    return type === 'store' ? `Store ${copy.value}, tag ${copy.counter}${copy.writer}` : 'Acknowledged';
  },
  request: ({ value }) => `Write ${value}`,
  output: ({ value }) => `write of ${value} finished`,
};
