/** Lists the known bugs that an answer must name, because they do the harm that it was asked about. */
import type { HarmKind } from "../../checks/bugs/bug-harms.ts";
import { bugsThatDo } from "../../checks/bugs/catalog.ts";
import { hasBug, usesZooKeeper } from "../../checks/bugs/entry.ts";
import { releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { isOlder, minorOf } from "../../util/versions.ts";

/** The names of the catalog's bugs that this cluster may have, whether or not the model has them. */
export function bugsOfCluster(scenario: Scenario, harms: readonly HarmKind[]): string[] {
  const facts = clusterFacts(scenario);
  const release = releaseOfScenario(scenario).name;
  return bugsThatDo(harms).flatMap(([name, bug]) => {
    const { versions, violates } = bug;
    const isOfZooKeeper =
      typeof versions === "string" ? versions.startsWith("ZooKeeper") : "zooKeeper" in versions;
    if (isOfZooKeeper) return usesZooKeeper(facts) ? name : [];
    const first =
      typeof versions === "object" && "from" in versions ? versions.from : violates?.from;
    const isTooOld = first !== undefined && isOlder(release, minorOf(first));
    const isFixed = violates !== undefined && isOlder(minorOf(violates.to), minorOf(release));
    return hasBug(facts, bug) && !isTooOld && !isFixed ? name : [];
  });
}

/** The kinds of outage that the clients of a scenario can have. */
export function outagesOf({ consumers, transfers, streams, apps, rollout }: Scenario): HarmKind[] {
  const mayHaveAny = streams !== undefined || apps.length > 0;
  const kinds = [
    "outage",
    (mayHaveAny || consumers.some(({ group }) => group !== undefined)) && "group-outage",
    (mayHaveAny || transfers !== undefined) && "transaction-outage",
    rollout !== undefined && "migration-outage",
  ] as const;
  return kinds.filter((kind) => kind !== false);
}
