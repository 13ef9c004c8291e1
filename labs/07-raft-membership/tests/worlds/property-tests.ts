/** The quorum rules as property tests of `isQuorum`. */
import { fc, type Json, type NodeId, propertyTest, type Rule } from '#course';
import * as raft from '#lab/06-raft-replication';
import { without } from '../rules/requests.ts';

const IDS = ['s1', 's2', 's3', 's4', 's5', 's6', 's10'];
const some = fc.shuffledSubarray(IDS);
const voters = fc.shuffledSubarray(IDS, { minLength: 1 });

/** Counts independently, so that the test does not rely on the function that the other rules use. */
function check([configuration, servers]: readonly Json[], answer: Json, isSafety: boolean): string | undefined {
  const { voters, next } = configuration as raft.Configuration; // as generated below
  const counts = [voters, ...(next === null ? [] : [next])].map((all) => {
    const among = all.filter((id) => (servers as NodeId[]).includes(id));
    return {
      isEnough: 2 * among.length > all.length,
      text: `${raft.describeServers(among)} of ${raft.describeServers(all)}`,
    };
  });
  const lacking = counts.find(({ isEnough }) => !isEnough);
  if (isSafety ? lacking === undefined || !answer : lacking !== undefined || answer === true) return undefined;
  if (lacking !== undefined) return `${lacking.text} is not more than half, so the answer is false.`;
  return (
    `${counts.map(({ text }) => text).join(' and ')} ${next === null ? 'is' : 'are each'} more than half, so the ` +
    'answer is true.'
  );
}

/**
 * A property test over generated configurations, which are either all joint or all non-joint. A safety rule is violated
 * only by a wrong yes, and any other rule only by a wrong no.
 */
export const quorumTest = (test: { id: string; title: string; part: string; ownRule: Rule }, isJoint: boolean) =>
  propertyTest({
    ...test,
    call: { file: 'configuration.ts', export: 'isQuorum' },
    cases: {
      arbitrary: fc
        .tuple(voters, isJoint ? voters : fc.constant(null), some, some)
        .map(([voters, next, others, servers]) => [
          { voters, next, learners: without(others, ...voters, ...(next ?? [])) },
          servers,
        ]),
      runs: 300,
    },
    check: (args, answer) => check(args, answer, test.ownRule.class === 'safety'),
  });
