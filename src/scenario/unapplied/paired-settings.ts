/** Finds the halves of a throttle, or of fetching from followers, whose other half is missing. */
import { REPLICA_SELECTOR, THROTTLED_RATES, THROTTLED_REPLICAS } from "../../model/kafka/config.ts";
import type { Fields } from "../fields.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { AS_IN_KAFKA, type Path, type UnappliedSetting } from "./unapplied.ts";

export function* unpairedSettings(scenario: ParsedScenario): Iterable<UnappliedSetting> {
  yield* ofFollowerReads(scenario);
  if (scenario.admin.some(({ throttle }) => throttle !== undefined)) return;
  for (const side of ["leader", "follower"] as const) {
    const pair = [THROTTLED_RATES[side], THROTTLED_REPLICAS[side]] as const;
    for (const [key, other] of [pair, [pair[1], pair[0]]]) {
      if (pathsOf(scenario, other).length > 0) continue;
      for (const path of pathsOf(scenario, key))
        yield { path, reason: `a throttle also needs ${other}`, consequence: AS_IN_KAFKA };
    }
  }
}

function* ofFollowerReads(scenario: ParsedScenario): Iterable<UnappliedSetting> {
  const { racks = [], brokers } = scenario.cluster;
  for (const [i, { config }] of scenario.consumers.entries()) {
    const rack = config["client.rack"];
    if (!rack) continue;
    const path = ["consumers", i, "config", "client.rack"];
    if (pathsOf(scenario, REPLICA_SELECTOR).length === 0)
      yield {
        path,
        reason: `it needs RackAwareReplicaSelector as ${REPLICA_SELECTOR}`,
        consequence: AS_IN_KAFKA,
      };
    else if (!racks.slice(0, brokers).includes(String(rack)))
      yield {
        path,
        reason: "cluster.racks puts no broker into that rack",
        consequence: AS_IN_KAFKA,
      };
  }
}

/** Returns the places at which brokers, topics or the operator give a setting a value. */
function pathsOf({ cluster, topics, admin }: ParsedScenario, key: string): Path[] {
  const sections: (readonly [Path, Fields | undefined])[] = [
    ...(["config", "properties"] as const).flatMap((field) => [
      [["cluster", field], cluster[field]] as const,
      ...topics.map((topic, i) => [["topics", i, field], topic[field]] as const),
    ]),
    ...(["brokerConfig", "brokerProperties"] as const).flatMap((field) =>
      Object.entries(cluster[field] ?? {}).map(
        ([id, own]) => [["cluster", field, id], own] as const,
      ),
    ),
    ...(["set", "config"] as const).flatMap((field) =>
      admin.map((entry, i) => [["admin", i, field], entry[field]] as const),
    ),
  ];
  return sections.flatMap(([path, settings]) => (settings?.[key] ? [[...path, key]] : []));
}
