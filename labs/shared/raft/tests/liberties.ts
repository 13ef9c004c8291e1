/** What the played servers do in elections, although some designs never would. */
import { type Liberty, type Script, typed } from '#course';
import type { RaftTypes } from './protocol.ts';
import { asksForVotes, says, stands, voteReply } from './worlds/script-words.ts';

const { liberty } = typed<RaftTypes>();

/** Each Raft lab has its own convention, and its own storm in which all servers are the student's. */
export type LibertySetting = Pick<Liberty, 'convention' | 'watchedIn' | 'alsoWatchedIn'>;

export const refusesVotes = (setting: LibertySetting): Liberty =>
  liberty({
    ...setting,
    id: 'refuses-votes',
    does: 'refuses a vote with a reply instead of staying silent',
    instead: ({ message }) => (message.type === 'voteReply' && !message.granted ? [] : undefined),
  });

export const bothRefuse: { readonly id: string; readonly title: string; readonly script: Script } = {
  id: 'both-refuse',
  title: 'two servers tell a candidate that they will not vote for it',
  script: [stands(1), asksForVotes(1), says('p1', voteReply(1, false)), says('p2', voteReply(1, false))],
};
