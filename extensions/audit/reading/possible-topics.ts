/** Finds what is left of a system without the topics that have more replicas than it has brokers. */
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import type { Readings } from "../../settings-files/system/readings.ts";
import type { Given } from "../../settings-files/system/unknowns.ts";
import { assemble } from "./assemble.ts";
import { type Bounds, boundsOf } from "./bounds.ts";

/** `error` is what `assemble` threw. Returns null if it has other causes too, or if no topic is left. */
export function withPossibleTopics(error: unknown, files: Readings, given: Given): Bounds | null {
  if (!(error instanceof ScenarioError)) return null;
  const factors = error.problems.flatMap(({ excessiveFactor }) => excessiveFactor ?? []);
  const impossible = files.readings
    .flatMap(({ overrides }) => overrides)
    .filter(
      ({ key, value }) => key.endsWith("].replicationFactor") && factors.includes(Number(value)),
    )
    .map(({ key }) => key.replace(/replicationFactor$/, ""));
  if (impossible.length === 0) return null;
  const readings = files.readings.map((reading) => ({
    ...reading,
    overrides: reading.overrides.filter(
      ({ key }) => !impossible.some((topic) => key.startsWith(topic)),
    ),
  }));
  const rest = { ...files, readings };
  try {
    const system = assemble(rest, given);
    return system.topics.some(({ origins }) => origins.length > 0)
      ? boundsOf(system, rest, given)
      : null;
  } catch (next) {
    if (next instanceof ScenarioError) return withPossibleTopics(next, rest, given);
    throw next;
  }
}
