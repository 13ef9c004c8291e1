/** The words on the stage for this chapter's challenges. */
import { asTiles, type StageDescription } from '#course';

export const sequencerStage: StageDescription = {
  role: ({ node, status }) => (status.sequencer === node ? { word: 'sequencer', authority: 'holds' } : 'process'),
  fields: ({ status }) => [
    { label: 'sequencer', memory: status.sequencer },
    { label: 'delivered', memory: asTiles(status.delivered, 'nothing') },
  ],
  message({ type, id, number, epoch }) {
    if (type === 'submit') return `Number ${id}, please`;
    return { words: type === 'order' ? `${id} is number ${number}` : 'I take over', seal: epoch };
  },
  request: ({ type, id }) => (type === 'broadcast' ? `Broadcast ${id}` : 'Take over'),
  output: ({ id }) => `delivered ${id}`,
};

export const bankStage: StageDescription = {
  role: ({ status, outputs }) => (status.saved !== null && outputs.length === 0 ? 'recording' : 'branch'),
  fields: ({ status: { balance, saved, inFlight } }) => [
    { label: 'balance', memory: `${balance}` },
    { label: 'saved', memory: `${saved ?? 'nothing'}` },
    { label: 'recorded', memory: saved === null ? 'nothing' : `${inFlight}` },
  ],
  message: ({ type, amount }) => (type === 'money' ? `Payment of ${amount}` : 'Marker'),
  request: ({ type, amount }) => (type === 'pay' ? `Pay ${amount}` : 'Start a snapshot'),
  output: ({ balance, inFlight }) => `snapshot: ${balance} + ${inFlight}`,
};
