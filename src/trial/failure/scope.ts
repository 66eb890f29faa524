/** Narrows a trial's figures to the topic or the group that a condition is limited to. */
import { withLosses, withSkips } from "../outcome/existing-outcome.ts";
import type { Outcome, ScopeOutcome } from "../outcome/outcome.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";

/** Returns the topic's outcome and the group's, since both may have the same name. */
export function outcomesIn(scope: string | undefined, outcome: Outcome): Outcome[] {
  if (scope === undefined) return [outcome];
  return (outcome.scopes ?? [])
    .filter(({ name }) => name === scope)
    .map((one) => narrowed(outcome, one));
}

function narrowed(outcome: Outcome, scope: ScopeOutcome): Outcome {
  const { kind, name, figures, related } = scope;
  const {
    load: _load,
    health: _health,
    actualHealth: _actual,
    topicHealth: _topics,
    ...rest
  } = outcome;
  const isOwn = ({ client, partition }: { client: string; partition: string }): boolean =>
    (kind === "topic" ? topicOfKey(partition) : client) === name;
  const groups = kind === "topic" ? related : [name];
  const stuck = outcome.stuck?.filter(isOwn) ?? [];
  const { stuck: _stuck, ...shared } = rest;
  return {
    ...withLosses(withSkips(shared, isOwn), ({ topic }) => kind === "topic" && topic === name),
    ...figures,
    ...(stuck.length > 0 && { stuck }),
    unsent: 0,
    unsentForSpeed: 0,
    scopes: [scope],
    outages: outcome.outages.filter(isOwn),
    memberOutages: outcome.memberOutages?.filter(({ group }) => groups.includes(group)) ?? [],
  };
}
