/** The picture of state: the servers' logs, side by side. */
import { type DrawPicture, type Json, legendOf, listOf, type NodeView } from '#course';
import { logs } from '../../shared/raft/tests/picture.ts';
import { fieldsOf } from '../../shared/raft/tests/protocol.ts';
import { configurationFrom, describeConfiguration } from '../../shared/raft/tests/rules/configurations.ts';

/** A log does not show a configuration that comes from the options or a snapshot, so a report also states each one. */
export const picture: DrawPicture = (nodes, violation) => {
  const drawn = logs(nodes, violation);
  return violation ? { ...drawn, legend: legendOf(drawn.legend, configurationsOf(nodes)) } : drawn;
};

function configurationsOf(nodes: readonly NodeView[]): string {
  const holders = new Map<string, string[]>();
  for (const { node, status, isUp } of nodes) {
    const configuration: Json | undefined = fieldsOf(status).configuration;
    if (!isUp || configuration === undefined) continue;
    const text = describeConfiguration(configurationFrom(configuration));
    holders.set(text, [...(holders.get(text) ?? []), node]);
  }
  const parts = [...holders].map(
    ([text, ids]) => `${listOf(ids)} ${ids.length === 1 ? 'reports' : 'report'} the configuration ${text}`,
  );
  return parts.length === 0 ? '' : `${parts.join('; ')}.`;
}
