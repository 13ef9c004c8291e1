/** The words on the stage: the two disks of part A, and the bank of parts B and C. */
import {
  asRaw,
  asSeats,
  asTiles,
  type Json,
  type NodeView,
  own,
  rawDisk,
  receivedSinceBoot,
  type StageDescription,
  type StageField,
  type StageRole,
} from '#course';
import type { CommitMessage } from '../messages.ts';
import { contentOf, inDoubt } from './picture.ts';
import type { CommitTypes, StableTypes } from './protocol.ts';
import { done } from './rules/ledger.ts';

type Storage = NodeView<StableTypes>;
type Process = NodeView<CommitTypes>;

const ACCOUNTS_MAX = 2;

function storageFields(storage: Storage): StageField[] {
  const { pages, damage, status } = storage;
  const used = [...new Set([...pages.keys(), ...damage[0].keys(), ...damage[1].keys()])].sort((a, b) => a - b);
  const copyField = (copy: number): StageField => ({
    label: `copy ${copy}`,
    disk: asTiles(
      used.map((page) => `${page}: ${contentOf(storage, page, copy)}`),
      'empty',
    ),
  });
  return [{ label: 'lost pages', memory: status?.lost.join(', ') || 'none' }, copyField(0), copyField(1)];
}

const isCoordinator = ({ node, options }: Process): boolean => node === options.coordinator;

function processRole(process: Process): StageRole {
  if (isCoordinator(process)) return { word: 'coordinator', authority: 'holds' };
  return { word: inDoubt(process).length > 0 ? 'in doubt' : 'participant' };
}

/** The votes for the latest transaction that it has begun. A `read-only` vote lets it commit too. */
function votes(coordinator: Process): StageField[] {
  const begin = coordinator.requests.findLast(({ boot }) => boot === coordinator.boot)?.request;
  if (begin?.type !== 'begin') return [];
  const voters = receivedSinceBoot(coordinator)
    .filter(({ message }) => message.type === 'vote' && message.tx === begin.tx && message.vote !== 'no')
    .map(({ from }) => from);
  return [{ label: `yes to ${begin.tx}`, memory: asSeats(voters, Object.keys(begin.work).length) }];
}

/** The locked accounts come first. */
function accounts({ status }: Process): StageField[] {
  const { balances = {}, locks = {} } = status !== null && 'balances' in status ? status : {};
  const names = [...new Set([...Object.keys(locks), ...Object.keys(balances)])].slice(0, ACCOUNTS_MAX).sort();
  return names.map((name) => ({
    label: `${name}’s balance`,
    memory: `${own(balances, name) ?? '?'}${own(locks, name) === undefined ? '' : ', locked'}`,
  }));
}

/** Only a record's `tx` is prescribed. Whatever says what kind of record it is will be among its other strings. */
function recordWords(record: Json): string {
  const { tx, ...rest }: { readonly [field: string]: Json } = Object(record);
  const words = Object.values(rest).filter((it) => typeof it === 'string');
  return typeof tx === 'string' && words.length > 0 ? `${tx} ${words.join(' ')}` : asRaw(record);
}

function processFields(process: Process): StageField[] {
  const transactions = Object.entries(process.status?.tx ?? {}).map(([tx, state]) => `${tx} ${state}`);
  const records = process.log('tx').map(recordWords);
  return [
    { label: 'transactions', memory: asTiles(transactions) },
    ...(isCoordinator(process) ? votes(process) : accounts(process)),
    { label: 'log', disk: records.length > 0 ? asTiles(records) : undefined },
    ...rawDisk({ ...process, logs: () => process.logs().filter((name) => name !== 'tx') }),
  ];
}

function message(message: CommitMessage): string | undefined {
  const { tx } = message;
  switch (message.type) {
    case 'prepare':
      return `Prepare ${tx}`;
    case 'vote':
      return message.vote === 'read-only' ? `Read-only in ${tx}` : `Vote ${message.vote} on ${tx}`;
    case 'decision':
      return `${message.outcome === 'commit' ? 'Commit' : 'Abort'} ${tx}`;
    case 'acknowledge':
      return `Acknowledge ${tx}`;
    case 'inquire':
      return `Outcome of ${tx}?`;
    case 'answer':
      return message.outcome === 'uncertain' ? `Uncertain about ${tx}` : `${tx} ${done(message.outcome)}`;
    default:
      return undefined;
  }
}

function request(request: StableTypes['request'] | CommitTypes['request']): string | undefined {
  switch (request.type) {
    case 'put':
      return `Put ${request.data} on page ${request.page}`;
    case 'get':
      return `Get page ${request.page}`;
    case 'cleanup':
      return 'Clean up';
    case 'begin':
      return `Begin ${request.tx}`;
    case 'refuse':
      return `Refuse ${request.tx}`;
    default:
      return undefined;
  }
}

function output(output: StableTypes['output'] | CommitTypes['output']): string | undefined {
  switch (output.type) {
    case 'put':
      return `put ${output.id} done`;
    case 'value':
      return `page ${output.page} has ${output.data ?? 'nothing'}`;
    case 'lost':
      return `page ${output.page} is lost`;
    case 'clean':
      return 'cleaned up';
    case 'outcome':
    case 'decided':
      return `${output.tx} ${done(output.outcome)}`;
    default:
      return undefined;
  }
}

export const stage: StageDescription = {
  role: (view) => (view.role === 'storage' ? 'stable storage' : processRole(view)),
  fields: (view) => (view.role === 'storage' ? storageFields(view) : processFields(view)),
  message,
  request,
  output,
};
