/** Finds a trial that may exceed Node's heap or the limit on events, before it starts. */

import { getHeapStatistics } from "node:v8";
import type { Scenario } from "../scenario/scenario.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { DEFAULT_LIMITS } from "../sim/limits.ts";
import { sizeOf } from "../trial/assemble/size.ts";
import { writtenRate } from "../util/format-size.ts";
import { gigabytes, grouped, plural } from "../util/numbers.ts";

const USUAL_RECORD = 1_000;

/** Returns the error for a scenario that needs more than `limit` bytes. `file` is for the message. */
export function memoryError(
  scenario: Scenario,
  file: string,
  limit = getHeapStatistics().heap_size_limit,
): ScenarioError | null {
  const { bytes, peakBytes, most, partitions, records } = sizeOf(scenario);
  if (bytes <= limit) return null;
  const { brokers } = scenario.cluster;
  const what =
    most === "partitions"
      ? `${plural(partitions, "partition")} on ${plural(brokers, "broker")}`
      : `${grouped(records)} records`;
  return new ScenarioError(
    file,
    null,
    most === "partitions" ? "topics" : "producers",
    `${what} need more than ${gigabytes(bytes)} of memory, and Node may use ${gigabytes(limit)}. ` +
      `${offerOf(scenario)}Reduce the scenario, or raise the limit: ${heapOption(peakBytes)}`,
  );
}

/** Returns the warnings for a scenario that `memoryError` accepts, but that may not finish. */
export function sizeWarnings(
  scenario: Scenario,
  limit = getHeapStatistics().heap_size_limit,
  isReal = false,
): string[] {
  const { peakBytes, events } = sizeOf(scenario, isReal);
  const { maxEvents } = DEFAULT_LIMITS;
  const ofMemory = `${scenario.name} may need up to ${gigabytes(peakBytes)} of memory, and Node may use ${gigabytes(limit)}. ${offerOf(scenario)}To raise the limit: ${heapOption(peakBytes)}`;
  const ofEvents = `${scenario.name} may need more than the ${grouped(maxEvents)} events at which a trial stops as inconclusive. ${offerOf(scenario)}Lower its duration or its rates`;
  return [...(peakBytes > limit ? [ofMemory] : []), ...(events > maxEvents ? [ofEvents] : [])];
}

/** Offers `throughput` for the busiest producers, if records are the problem and it could replace theirs. */
function offerOf(scenario: Scenario): string {
  const [busiest] = scenario.producers
    .filter(({ throughput, sends, key, value, headers }) =>
      [throughput, sends, key, value, headers, scenario.clients].every((one) => one === undefined),
    )
    .sort((a, b) => b.count * b.rate - a.count * a.rate);
  if (busiest === undefined || sizeOf(scenario).most !== "records") return "";
  const { rate, padding } = busiest;
  const place = `producers[${scenario.producers.indexOf(busiest)}]`;
  const load = `"throughput: ${writtenRate(rate * (padding || USUAL_RECORD))}"`;
  return padding === 0
    ? `Few, large records cost less: for records of 1 KB, replace the rate of ${place} with ${load}. `
    : `Few, large records cost less: replace the rate and padding of ${place} with ${load}. `;
}

function heapOption(bytes: number): string {
  return `NODE_OPTIONS=--max-old-space-size=${Math.ceil(bytes / 1e8) * 100}`;
}
