/** Lists the parts of a scenario that a client library's driver did not run as they were written. */
import { type Aspect, type Requirement, untested } from "../../../../src/scenario/requirement.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";

/** Timeouts and sizes decide how long clients wait, and when they give up. */
const OF_LIMITS: readonly Aspect[] = ["failed-send", "reprocessed", "outage", "lag", "latency"];
/** These also decide whether a producer repeats or reorders a batch. */
const OF_RETRIES = ["retries", "max.in.flight.requests.per.connection"];
const MODEL_ONLY_FIELDS = ["partitioner", "resubscribeEvery", "migrates", "seeks"];

/** `ignored` has the settings that the driver did not translate. */
export function untestedByDriver(
  library: string,
  { streams, producers, consumers, transfers }: Scenario,
  ignored: readonly string[],
): Requirement[] {
  const found = ignored.map((name) =>
    untested(
      { kind: "setting", name },
      {
        reason: `the driver of ${library} does not translate ${name}`,
        remedy: `Remove ${name}, or set timeouts: default if it comes from the preset`,
        bearsOn: OF_RETRIES.includes(name) ? [...OF_LIMITS, "duplicate", "reorder"] : OF_LIMITS,
      },
    ),
  );
  // A search may have drawn these fields, and its other trials do test the library.
  const add = (name: string, reason: string, remedy = `Remove ${name}`): void =>
    void found.push(untested({ kind: "setting", name }, { reason, remedy, isOnceEnough: true }));
  for (const field of MODEL_ONLY_FIELDS)
    if ([...producers, ...consumers].some((client) => Reflect.get(client, field)))
      add(field, `the driver of ${library} does not translate ${field}`);
  if (streams !== undefined)
    add("streams", `streams ran on the model's clients, not on ${library}`);
  if (consumers.some(({ subscribe = "names" }) => subscribe !== "names"))
    add("subscribe", `the driver of ${library} subscribes only by name`);
  if (consumers.some(({ commit }) => commit === "async"))
    add("commit: async", `the driver of ${library} commits only synchronously`);
  if (producers.length + consumers.length === 0 && transfers === undefined)
    add("clients", `${library} did not run`, "Add producers, consumers or transfers");
  return found;
}
