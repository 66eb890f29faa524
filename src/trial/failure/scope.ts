/** Narrows a trial's figures to the topic or the group that a condition is limited to. */
import type { Measured } from "../conditions/kind.ts";
import type { Outcome, ScopeOutcome } from "../outcome/outcome.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";

/** Returns the topic's outcome and the group's, since both may have the same name. */
export function outcomesIn(scope: string | undefined, outcome: Outcome): Outcome[] {
  if (scope === undefined) return [outcome];
  return (outcome.scopes ?? [])
    .filter(({ name }) => name === scope)
    .map((one) => narrowed(outcome, one));
}

/** Like `outcomesIn`, with the rest of what a condition reads. ZooKeeper's writes and followed inputs have no topic. */
export function measuredIn(scope: string | undefined, trial: Measured): Measured[] {
  if (scope === undefined) return [trial];
  const { verdict, outside } = trial;
  return outcomesIn(scope, trial.outcome).map((outcome) => ({ verdict, outside, outcome }));
}

/** Returns the topics that a condition is about. Those of a group are the ones that it reads. */
export function topicsIn(scope: string | undefined, { scopes = [] }: Outcome): ScopeOutcome[] {
  const read = scopes.find(({ kind, name }) => kind === "group" && name === scope)?.related ?? [];
  return scopes.filter(
    ({ kind, name }) => kind === "topic" && (name === (scope ?? name) || read.includes(name)),
  );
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
  const { stuck: _stuck, volumes: _volumes, ...shared } = rest;
  return {
    ...shared,
    ...figures,
    ...(stuck.length > 0 && { stuck }),
    unsent: 0,
    unsentForSpeed: 0,
    scopes: [scope],
    outages: outcome.outages.filter(isOwn),
    memberOutages: outcome.memberOutages?.filter(({ group }) => groups.includes(group)) ?? [],
  };
}
