import { expect, test } from 'vitest';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadLab, searchChallenge } from '../../web/playground/load-lab.ts';

const LAB = '06-raft-replication';
const CHALLENGE = 'commit-by-reading';

test('a lost entry wins whether it is committed before or after the election', async () => {
  const lab = await loadLab(loadManifest(LAB));
  const game = lab.playground.game(CHALLENGE, (await searchChallenge(lab, CHALLENGE)).graph);
  const commit = ['request s1', 'request s1'];
  const election = ['fire s2 election', 'deliver s2 s3 requestVote', 'deliver s3 s2 voteReply'];

  for (let place = 0; place <= election.length; place++) {
    const moves = election.toSpliced(place, 0, ...commit);
    expect(game.judge(moves)).toEqual({ made: 5, isWon: true });
    expect(game.counterexample(moves)?.because).toContain('index 2 in term 1, but s2 won term 2 without it');
  }
  expect(game.judge([...commit, 'deliver s1 s2 appendEntries 2', ...election])).toEqual({ made: 6, isWon: false });
});
