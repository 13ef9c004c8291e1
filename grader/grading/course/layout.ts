/** Chooses where the nodes stand if a run's own world does not say. */
import type { NodePlan } from '../../engine/simulator/plan.ts';
import type { Layout, PlaygroundWorld } from './playground.ts';

/** Beyond these, a ring is easier to read. */
const GROUPS_MAX = 3;
const GROUP_SIZE_MAX = 6;

const rolesOf = (nodes: readonly NodePlan[]) => [...new Set(nodes.map(({ role }) => role))];
const idsWith = (roles: readonly string[], nodes: readonly NodePlan[]) =>
  nodes.filter(({ role }) => roles.includes(role)).map(({ id }) => id);

const fits = (groups: readonly (readonly string[])[]) =>
  groups.length > 1 && groups.length <= GROUPS_MAX && groups.every(({ length }) => length <= GROUP_SIZE_MAX);

/** A row for each role, or a ring if all nodes have the same. */
export function defaultLayout(nodes: readonly NodePlan[]): Layout {
  const rows = rolesOf(nodes).map((role) => idsWith([role], nodes));
  return nodes.length > 2 && fits(rows) ? { rows } : 'ring';
}

/** A test's nodes have other names than those of the world, so each stands where the world has its role. */
export function borrowedLayout(
  { plan, layout = defaultLayout(plan.nodes) }: PlaygroundWorld,
  nodes: readonly NodePlan[],
): Layout {
  if (layout === 'ring') return layout;
  const groups = ('rows' in layout ? layout.rows : layout.columns)
    .map((group) => idsWith(rolesOf(plan.nodes.filter(({ id }) => group.includes(id))), nodes))
    .filter((group) => group.length > 0);
  const placed = groups.flat();
  const hasOnePlaceEach = placed.length === nodes.length && new Set(placed).size === nodes.length;
  if (!hasOnePlaceEach || !fits(groups)) return defaultLayout(nodes);
  return 'rows' in layout ? { rows: groups } : { columns: groups };
}
