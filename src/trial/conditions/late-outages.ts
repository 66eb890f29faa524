/** An outage begins with the first record that it holds up, and a `throughput` has few for each partition. */

import { OUTAGE_FROM } from "../../observe/spans.ts";
import { topicsWrittenBy } from "../../scenario/clients/record-size.ts";
import { SECOND } from "../../sim/index.ts";
import { sum } from "../../util/numbers.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";
import { briefly } from "../phrases.ts";
import type { FailOn, Lack, Trial } from "./kind.ts";

/** Finds an outage that might have exceeded the limit if small records had met it sooner. */
export function lateOutage(condition: FailOn, { scenario, outcome }: Trial): Lack | null {
  if (condition.of !== "unavailable") return null;
  const { scope, longerThan } = condition;
  for (const { name, partitions } of scenario.topics) {
    const producers = scenario.producers.filter((producer) =>
      topicsWrittenBy(scenario, producer).some((topic) => topic.name === name),
    );
    if ((scope ?? name) !== name || producers.every((one) => one.throughput === undefined))
      continue;
    // The producers of an entry may all send to the same partition at once.
    const rate = sum(producers.map((one) => one.rate / topicsWrittenBy(scenario, one).length));
    const round = (partitions * SECOND) / rate;
    const outages = outcome.outages.filter(
      ({ of, partition }) => of === "writes" && topicOfKey(partition) === name,
    );
    for (const { partition, from, to } of outages) {
      // Records go to the partitions in turn, so an outage of many is noticed sooner.
      const together = outages.filter((other) => Math.abs(other.to - to) < OUTAGE_FROM);
      if (together.some((other) => other.from < from)) continue;
      const lateness = round / new Set(together.map((other) => other.partition)).size;
      if (lateness < OUTAGE_FROM || to - from + lateness <= longerThan) continue;
      return {
        reason: `the outage of ${briefly(to - from)} in ${partition} may have begun ${briefly(Math.round(lateness))} before the next large record of a throughput`,
        remedy: `Add a producer for ${name} with a rate of at least ${partitions} and keys: 0`,
      };
    }
  }
  return null;
}
