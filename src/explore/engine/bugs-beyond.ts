/** Lists the known bugs that do the harm in question, and whose preconditions a scenario meets. */
import type { HarmKind } from "../../checks/bugs/bug-harms.ts";
import { bugsThatDo } from "../../checks/bugs/catalog.ts";
import type { BugEntry } from "../../checks/bugs/entry.ts";
import { hasFeatures, isInRange, type ReleaseRange } from "../../checks/bugs/preconditions.ts";
import { releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { minorOf } from "../../util/versions.ts";
import { traitsOf } from "./scenario-traits.ts";

/** The kinds of outage that the clients of a topic can have. */
export const CLIENT_OUTAGES: readonly HarmKind[] = [
  "outage",
  "group-outage",
  "transaction-outage",
  "migration-outage",
];

/** The names of the bugs, whether or not the model has them. `added` are the actions that a question adds. */
export function bugsOfCluster(
  scenario: Scenario,
  harms: readonly HarmKind[],
  added: readonly string[] = [],
): string[] {
  const isMet = meetsPreconditions(scenario, added);
  return bugsThatDo(harms).flatMap(([name, bug]) => (isMet(bug) ? name : []));
}

/** A scenario states no release of ZooKeeper, so it may have any. */
export function meetsPreconditions(
  scenario: Scenario,
  added: readonly string[] = [],
): (bug: BugEntry) => boolean {
  const { topics, admin } = scenario;
  const facts = clusterFacts(scenario);
  const traits = traitsOf(scenario, facts);
  const release = minorOf(releaseOfScenario(scenario).name);
  const actions = [...added, ...admin.flatMap((action) => Object.keys(action))];
  const replicas = Math.max(
    0,
    ...topics.flatMap(
      (topic) => topic.replicas?.map(({ length }) => length) ?? topic.replicationFactor,
    ),
    ...admin.map(({ to }) => to?.length ?? 0),
    ...facts.topics.slice(topics.length).map(({ replicationFactor }) => replicationFactor),
  );
  return (bug) =>
    hasFeatures(facts, bug.needs) &&
    isInRange(release, releasesOf(bug)) &&
    replicas >= (bug.needs.replicas ?? 0) &&
    (bug.needs.has ?? []).every((trait) => traits[trait]) &&
    (bug.needs.actions ?? []).every((action) => actions.includes(action));
}

/** The minor releases of Kafka that may have a bug. Those that have shown it are not the only ones. */
function releasesOf({ versions, violates, needs }: BugEntry): ReleaseRange {
  const isOfZooKeeper =
    typeof versions === "string" ? versions.startsWith("ZooKeeper") : "zooKeeper" in versions;
  if (isOfZooKeeper) return {};
  if (typeof versions === "object" && "from" in versions) return { from: versions.from };
  const { from, to } = needs.releases ?? violates ?? {};
  return { from: from && minorOf(from), to: to && minorOf(to) };
}
