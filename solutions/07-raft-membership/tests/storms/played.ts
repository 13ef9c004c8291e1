/**
 * Storms with one judged server, s1, among servers that the test plays. Together these are a correct cluster, but they
 * choose what a real one rarely does: leaders whose changes are rolled back, followers that stall at the wrong moment,
 * very late messages. So s1 meets every message in every role. Once the network has healed they answer promptly, and
 * s1 must serve its clients and its operator if it leads.
 */
import {
  type AnyProperty,
  type Draw,
  drawFaults,
  type FaultProfile,
  type Mixture,
  type NodePlan,
  type PlannedWorld,
  type Rule,
  type Test,
  typed,
  unscored,
  type WorkloadRequest,
} from '#course';
import * as raft from '#lab/07-raft-membership';
import { Callers } from './played-callers.ts';
import { Cluster } from './played-cluster.ts';
import { scheduleOf, type Tick } from './played-episodes.ts';
import { JUDGED, type Setting, settingOf } from './played-setting.ts';

/** A played server outputs the messages that it receives. */
type Types = Omit<raft.MembershipTypes, 'output'> & { readonly output: raft.MembershipOutput | raft.RaftMessage };

const { endsWhen, workload } = typed<Types>();

/** This state is mutated in place, so it cannot be used in model checks. */
interface Play {
  readonly demand: raft.Demand;
  readonly cluster: Cluster;
  readonly callers: Callers;
  readonly outbox: WorkloadRequest[];
  /** Whether s1 has had its chance to win an election after healing. */
  isLate: boolean;
}

function workloadOf(draw: Draw, setting: Setting, ticks: readonly Tick[], healAt: number) {
  const { demand, options } = setting;
  const period = 2 * options.heartbeatInterval;
  const reactionOf = (state: Play) => ({ state, requests: state.outbox.splice(0) });
  return workload<Play>({
    init() {
      const outbox: WorkloadRequest[] = [];
      const cluster = new Cluster(draw, setting, outbox);
      const state = { demand, cluster, callers: new Callers(draw, setting, cluster, outbox), outbox, isLate: false };
      const wake = [
        ...ticks.map(({ at }, nth) => ({ after: at, key: `${nth}` })),
        { after: healAt + 0.001, key: 'healed' },
        { after: healAt + 2.5 * options.electionTimeoutMax, key: 'late' },
      ];
      return { state, wake };
    },
    onTime(state, key) {
      const tick = ticks[Number(key)];
      if (tick !== undefined) for (const actor of [state.cluster, state.callers]) actor.onTick(tick);
      state.isLate ||= key === 'late';
      if (key !== 'healed') return reactionOf(state);
      state.cluster.heal();
      state.callers.insist(period);
      return { ...reactionOf(state), wake: [{ after: period, key }] };
    },
    onOutput(state, node, output) {
      if (output.type === 'applied') state.cluster.noteApplied(output);
      if (node === JUDGED) state.callers.receive(output as raft.MembershipOutput);
      else {
        state.cluster.receive(node, output as raft.RaftMessage); // see `Types`
        state.callers.overhear(output as raft.RaftMessage);
      }
      return reactionOf(state);
    },
  });
}

function nodesOf(draw: Draw, { machines, options, term, history, hasHistory }: Setting): NodePlan[] {
  const log = hasHistory(JUDGED) ? history : [];
  const [judged] = raft.machines(JUDGED, options.configuration, { all: { ...options, term, log } });
  const disk = draw.chance('slow disk') < 0.15 && { writeLatency: [0, options.heartbeatInterval / 50] as const };
  const clock = { offset: draw.integer(0, 5000, 'offset'), rate: 1 + raft.DRIFT * draw.integer(-1, 1, 'rate') };
  // The shrinker keeps every machine that options name. A log may name them too, and quorums depend on them.
  const played = raft
    .without(machines, JUDGED)
    .map((id) => ({ id, role: 'played', options: { ...options, cluster: machines } }));
  return [{ ...(judged as NodePlan), ...disk, clock }, ...played]; // one id gives one plan
}

const profileOf = (timeout: number): FaultProfile => ({
  timeUnit: timeout,
  loss: { probability: [0, 0.1], shareOfRuns: 0.5 },
  duplication: { probability: [0.01, 0.1], maxDelay: { oneOf: [0.1, 1, 4] } },
  reordering: { probability: [0.01, 0.1], maxDelay: { oneOf: [0.1, 1, 4] } },
  pauses: { duration: [0.5, 3], among: [JUDGED], shareOfRuns: 0.2 },
});

function played(draw: Draw, has: Mixture, checkQuorum: boolean): PlannedWorld {
  const setting = settingOf(draw, has, checkQuorum);
  const { electionTimeoutMax: timeout, heartbeatInterval } = setting.options;
  const { ticks, faults, healAt } = scheduleOf(draw, setting);
  const drawn = drawFaults(draw, profileOf(timeout), { nodes: setting.machines, before: healAt });
  const plan = {
    nodes: nodesOf(draw, setting),
    network: { delay: heartbeatInterval / 50, filters: drawn.filters },
    faults: [...faults, ...drawn.faults],
    healAt,
    until: healAt + (raft.RECOVERY + 20) * timeout,
    endsWhen: endsWhen<Play>({
      holds: (statuses, { callers, isLate }) =>
        callers.areContent || (isLate && statuses.some((it) => it !== null && it.role !== 'leader')),
      for: 0,
    }),
  };
  return { plan, workload: workloadOf(draw, setting, ticks, healAt) };
}

/** The part's rules, with deadlines in place of the liveness property that needs a whole cluster. */
const rulesOf = (rules: readonly AnyProperty[], serving: Rule, standing?: Rule): AnyProperty[] => [
  ...rules.filter(({ kind }) => kind !== 'eventually'),
  unscored(raft.openRequestsAnswered(serving)),
  ...Object.values(raft.slowOrStuck(raft.leaderServes(serving))).map(unscored),
  ...(standing === undefined ? [] : [unscored(raft.outsiderStandsInTime(standing))]),
];

const ofA = ['promotions', 'removals', 'reads', 'steady load'];
const ofB = [...ofA, 'transfers', 'checkQuorum'];
const ofC = [...ofB, 'self-removal'];
const ofD = [...ofC, 'joint changes'];

/** The mixture of a storm that is about this feature. */
const always =
  (feature: string, has: Mixture): Mixture =>
  (it) =>
    it === feature || has(it);

const { stormRules, earlierRules } = raft;

export const playedTests: readonly Test[] = [
  raft.partA.storm({
    id: 'played-changes',
    title: 'one server follows and leads simulated servers, whose changes are committed, stalled and rolled back',
    properties: rulesOf(stormRules.shrinking, raft.changesMade),
    seeds: 48,
    features: ofA,
    world: (draw, has) => played(draw, always('promotions', has), false),
  }),

  raft.partB.storm({
    id: 'played-transfers',
    title: 'one server hands over to simulated servers and succeeds them, while the membership changes',
    properties: rulesOf(stormRules.B, raft.changesMade),
    seeds: 31,
    features: ofB,
    world: (draw, has) => played(draw, always('transfers', has), has('checkQuorum')),
  }),

  raft.partC.storm({
    id: 'played-departures',
    title: 'one server among simulated servers, any of which may be removed, whether it leads or not',
    properties: rulesOf(stormRules.C, raft.changesMade, raft.outsiderStands),
    seeds: 36,
    features: ofC,
    world: (draw, has) => played(draw, always('self-removal', has), true),
  }),

  raft.partD.storm({
    id: 'played-joint-changes',
    title: 'one server among simulated servers begins, inherits and loses joint configurations',
    properties: rulesOf(stormRules.D, raft.changesMade, earlierRules.liveness),
    seeds: 28,
    features: ofD,
    world: (draw, has) => played(draw, always('joint changes', has), true),
  }),

  raft.partE.storm({
    id: 'played-snapshots',
    title: 'one server among simulated servers takes, sends and installs snapshots during every kind of change',
    properties: rulesOf(stormRules.E, earlierRules.liveness, earlierRules.liveness),
    seeds: 42,
    features: [...ofD, 'snapshots'],
    world: (draw, has) => played(draw, always('snapshots', has), true),
  }),
];
