/** Finds a trial that would not fit in Node's heap, before it starts. */
import { getHeapStatistics } from "node:v8";
import type { Scenario } from "../scenario/scenario.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { sizeOf } from "../trial/assemble/size.ts";
import { gigabytes, grouped, plural } from "../util/numbers.ts";

/** Returns the error for a scenario that needs more than `limit` bytes. `file` is for the message. */
export function memoryError(
  scenario: Scenario,
  file: string,
  limit = getHeapStatistics().heap_size_limit,
): ScenarioError | null {
  const { bytes, most, partitions, records } = sizeOf(scenario);
  if (bytes <= limit) return null;
  const { brokers } = scenario.cluster;
  const what =
    most === "partitions"
      ? `${plural(partitions, "partition")} on ${plural(brokers, "broker")}`
      : `${grouped(records)} records`;
  const megabytes = Math.ceil((bytes * 1.5) / 1e8) * 100;
  return new ScenarioError(
    file,
    null,
    most === "partitions" ? "topics" : "producers",
    `${what} need more than ${gigabytes(bytes)} of memory, and Node may use ${gigabytes(limit)}. ` +
      `Reduce the scenario, or raise the limit: NODE_OPTIONS=--max-old-space-size=${megabytes}`,
  );
}
