/** Convergence: whether all copies end up equal. Judged from the answers to the `get`s that end every run. */
import { type Facts, type NodeId, type Property, type Ref, typed } from '#course';
import type { CertificateStatus } from '../../messages.ts';
import { type Change, changeOf, compare, handlers, named, show, type Told, table, toldBy } from './entries.ts';
import type { GossipTypes } from './protocols.ts';

const { property } = typed<GossipTypes>();

interface Answer {
  /** null: no such item. */
  readonly told: Told | null;
  readonly ref: Ref;
}

interface Ending {
  readonly nodes: readonly NodeId[];
  /** By key: the latest entry in any output. */
  readonly latest: { [key: string]: Told };
  /** By site and key: the last answer, or undefined if a `get` is still unanswered. */
  readonly answers: { [site: NodeId]: { [key: string]: Answer | undefined } };
  /** By site: the id of the last `get` that it received. */
  readonly asked: { [site: NodeId]: string };
  /** By site. Only part D counts certificates, and part A has no sums. */
  readonly status: { [site: NodeId]: Partial<CertificateStatus> };
  /** By key and site: the stamps of the deletions it was asked for; null: not seen yet. */
  readonly deletions: { [where: string]: (string | null)[] };
  /**
   * By key and site: a crash interrupted a deletion, and the site has output no entry since. The deletion may have
   * taken effect unseen.
   */
  readonly cutOff: { [where: string]: true };
  /** The change that each site has yet to make. */
  readonly owed: { [site: NodeId]: Change };
  /** Sentences that describe an update and a deletion whose handlers output nothing. */
  readonly undone: { updated?: string; deleted?: string };
}

const fold = {
  initial: ({ nodes }: { readonly nodes: readonly NodeId[] }): Ending => ({
    nodes,
    latest: table(),
    answers: Object.fromEntries(nodes.map((node) => [node, table()])),
    asked: table(),
    status: table(),
    deletions: table(),
    cutOff: table(),
    owed: table(),
    undone: {},
  }),
  on: {
    ...handlers<Change, Ending>(
      (request, fact, { answers, asked, deletions }) => {
        const { node } = fact;
        const site = answers[node];
        if (request.type === 'get' && site !== undefined) {
          site[request.key] = undefined;
          asked[node] = request.id;
        }
        if (request.type === 'delete') {
          const where = `${request.key} ${node}`;
          deletions[where] = [...(deletions[where] ?? []), null];
        }
        return changeOf(request, fact);
      },
      ({ id, value }, { node }, { undone }) => {
        if (value === null)
          undone.deleted ??= `${node} received request ${id}, but did not output updated from its handler.`;
        else
          undone.updated ??= `${node} received request ${id}, but output neither stored nor updated from its handler.`;
        return undefined;
      },
    ),
    crash(state: Ending, { node }: Facts['crash']): Ending {
      const change = state.owed[node];
      if (change?.value === null) state.cutOff[`${change.key} ${node}`] = true;
      delete state.owed[node];
      return state;
    },
    status(state: Ending, fact: Facts<GossipTypes>['status']): Ending {
      state.status[fact.node] = fact.after;
      return state;
    },
    output(state: Ending, fact: Facts<GossipTypes>['output']): Ending {
      const { node, ref } = fact;
      const output = fact.value;
      const site = state.answers[node];
      let told = toldBy(fact);
      // Ignore an answer to any other request.
      if (output.type === 'value' && site !== undefined && (state.asked[node] ?? output.id) === output.id)
        site[output.key] = { told: told ?? null, ref };
      const change = state.owed[node];
      if (output.type === 'updated' && change?.id === output.id) {
        // A change that is reported as complete counts, whatever was stored.
        told = { key: change.key, value: change.value, stamp: output.stamp };
        delete state.owed[node];
      }
      if (told === undefined || !wasAsked(state, told)) return state;
      delete state.cutOff[`${told.key} ${node}`];
      // `stamps-rise` checks whether it is reported as complete.
      if (told.value !== null && change?.key === told.key && change.value === told.value) delete state.owed[node];
      const latest = state.latest[told.key];
      const order = latest === undefined ? 1 : compare(told.stamp, latest.stamp, state.nodes);
      // The requested value is the correct one, whatever the site stored.
      if (order > 0 || (order === 0 && output.type === 'updated')) state.latest[told.key] = told;
      return state;
    },
  },
} as const;

/** A site creates one certificate for each deletion requested from it. An awakening does not create another. */
function wasAsked({ deletions }: Ending, { key, value, stamp }: Told): boolean {
  if (value !== null) return true;
  const stamps = deletions[`${key} ${stamp.site}`] ?? [];
  const open = stamps.indexOf(null);
  if (open >= 0 && !stamps.includes(show(stamp))) stamps[open] = show(stamp);
  return stamps.includes(show(stamp));
}

/** Selects the keys that a rule covers, based on their latest entry. */
type Scope = 'all' | 'deleted' | 'updated';

/** The first site that does not have the latest entry for a key. `ref`: the answer that shows it. */
function behind({ nodes, latest, answers, cutOff }: Ending, scope: Scope): { because: string; ref?: Ref } | undefined {
  for (const node of nodes) {
    for (const [key, answer] of Object.entries(answers[node] ?? {})) {
      const last = latest[key];
      const isDeleted = last?.value === null;
      if (scope !== 'all' && isDeleted !== (scope === 'deleted')) continue;
      if (answer === undefined) return { because: `${node} never answered the get for ${key}.` };
      const { told, ref } = answer;
      if (told?.value === null) {
        const because =
          `${node} answered that ${key} has the value null and the stamp ${show(told.stamp)}; ` +
          'if there is no such item, both must be null.';
        return { because, ref };
      }
      if (last === undefined) continue; // no site has it
      const isLast = isDeleted
        ? told === null
        : told?.value === last.value && compare(told.stamp, last.stamp, nodes) === 0;
      // If there are other sites, they show whether that deletion took effect.
      if (isLast || (told === null && nodes.length === 1 && cutOff[`${key} ${node}`])) continue;
      const has = told === null ? `no ${key}` : `${named(told)} with stamp ${show(told.stamp)}`;
      const was = isDeleted ? `${key} was deleted` : `the latest is ${named(last)}`;
      return { because: `${node} ends up with ${has}; ${was} with stamp ${show(last.stamp)}.`, ref };
    }
  }
  return undefined;
}

/** A site whose status disagrees with its answers about the number of items. Certificates are not items. */
function miscounted({ nodes, answers, status }: Ending): string | undefined {
  for (const node of nodes) {
    const given = Object.values(answers[node] ?? {});
    const had = given.filter((answer) => answer?.told).length;
    const { items = had } = status[node] ?? {};
    if (given.length > 0 && items !== had)
      return `${node}'s status says items: ${items}, but at the end it answered with a value for ${had} of the keys.`;
  }
  return undefined;
}

/** Two sites with the same items and different sums. An active certificate is in the sum too. */
function differentSums({ nodes, answers, status }: Ending, scope: Scope): string | undefined {
  const shown = (node: NodeId) =>
    Object.entries(answers[node] ?? {})
      .map(([key, answer]) => `${key} ${answer?.told ? `${answer.told.value} ${show(answer.told.stamp)}` : '-'}`)
      .sort()
      .join();
  const [first, ...others] = nodes.filter((node) => shown(node) !== '' && !status[node]?.certificates);
  if (first === undefined) return undefined;
  // If all keys are in scope, `behind` has already found the same stamps everywhere.
  const isEqual = (node: NodeId) => scope === 'all' || shown(node) === shown(first);
  const other = others.find((it) => isEqual(it) && status[it]?.sum !== status[first]?.sum);
  if (other === undefined) return undefined;
  return (
    `${first} and ${other} answered with the same stamps, but their sums differ: ` +
    `${status[first]?.sum} and ${status[other]?.sum}.`
  );
}

const ending = (scope: Scope, about: Pick<Property<Ending>, 'id' | 'rule' | 'source' | 'cause' | 'lecture'>) =>
  property<Ending>({
    ...about,
    ...fold,
    kind: 'eventually',
    missing(state) {
      const { updated, deleted } = state.undone;
      const because = (scope === 'deleted' ? deleted : updated) ?? behind(state, scope)?.because;
      return because ?? (scope === 'updated' ? undefined : (miscounted(state) ?? differentSums(state, scope)));
    },
    shownBy: (state) => behind(state, scope)?.ref,
  });

export const mailArrives = ending('all', {
  id: 'mail-arrives',
  rule:
    'If no mail is lost, every site ends up with the latest entry for every key, however the mail is reordered, ' +
    'and counts its items correctly.',
  source: 'Demers et al. 1987, §1.2: on receiving (v, t), a site replaces its own pair if that has a smaller timestamp',
  cause:
    'An older message that arrives late overwrites a newer one; ' +
    'or equal times are decided by the order of arrival, or by comparing ids as strings.',
  lecture: 'direct-mail',
});

export const converges = ending('all', {
  id: 'converges',
  rule:
    'Once updates stop and the sites can reach each other, every site ends up with the latest entry for every key, ' +
    'all sums are equal, and each site counts its items correctly.',
  source: 'Demers et al. 1987, §1.3: anti-entropy',
  cause:
    'If the copies are equal but their sums differ, the sum depends on the order of a Map, of arrival, or of the ' +
    'fields that come back from storage. If the copies differ, the sites have stopped starting exchanges (the ' +
    'timer is not set again when it fires, or after a crash), or one direction of the exchange does not work.',
  lecture: 'anti-entropy',
});

export const everywhereInTheEnd = ending('all', {
  id: 'everywhere-in-the-end',
  rule:
    'With an anti-entropy exchange every `antiEntropy` cycles, an update reaches every site even if its rumour did ' +
    'not, and the latest entry for every key wins.',
  source: 'Demers et al. 1987, §1.5: a rumour may die before it has reached all sites; anti-entropy repairs that',
  cause:
    'The site does not start an exchange every `antiEntropy` cycles, or stops doing so after a crash; ' +
    'or entries that arrive by anti-entropy are not stored; or an older entry replaces a newer one.',
  lecture: 'rumours-and-anti-entropy',
});

export const staysDeleted = ending('deleted', {
  id: 'stays-deleted',
  rule:
    'An item that was deleted and has not been updated since is eventually absent from every site. ' +
    'Obsolete copies do not survive if they return within τ₁, or within τ₁ + τ₂ if a retention site is up. ' +
    'To achieve this, a certificate has r distinct retention sites, and a site keeps each certificate, with its ' +
    'latest activation, for its full lifetime. A site outputs `updated` from the handler of a deletion. ' +
    'Certificates are not items, and sites with equal items and no active certificate have equal sums.',
  source: 'Demers et al. 1987, §2 and §2.1',
  cause:
    'A certificate is missing or discarded too early; ' +
    'or a dormant one does not awaken when an obsolete copy arrives; or a site rejects an awakened certificate ' +
    'because it already has one with the same stamp; or `get` answers with the stamp of a certificate.',
  lecture: 'death-certificates',
});

export const reinstatedSurvives = ending('updated', {
  id: 'reinstated-survives',
  rule: 'An item that was updated after its last deletion eventually reaches every site.',
  source: 'Demers et al. 1987, §2.2: the activation timestamp',
  cause:
    'A certificate is given a new stamp when it awakens, and so cancels updates made since the deletion; ' +
    'or a certificate wins regardless of its stamp.',
  lecture: 'activation-timestamps',
});
