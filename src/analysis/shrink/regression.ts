/**
 * Formats a shrunk trial as a YAML scenario for `trial run FILE --seed S`, to keep as a regression
 * test. Fields with default values are omitted.
 */
import { Document, isPair, isScalar, visit } from "yaml";
import { toWritten } from "../../faults/schema.ts";
import { writtenConsumer } from "../../scenario/clients/group-id.ts";
import { type Fields, isFields } from "../../scenario/fields.ts";
import { plannedEnd } from "../../scenario/planned-load.ts";
import type { Expected } from "../../scenario/scenario.ts";
import { scenarioSchema } from "../../scenario/schema/scenario-schema.ts";
import { type Micros, parseDuration } from "../../sim/index.ts";
import { withoutReleaseDefaults } from "./settings.ts";
import type { ShrinkResult } from "./shrink.ts";

/** Returns the file's text, with `command` (how to run it) as a leading comment. */
export function regressionText(
  result: Pick<ShrinkResult, "scenario"> & Partial<Pick<ShrinkResult, "target">>,
  command: string,
): string {
  return `# ${command}\n${scenarioText(result.scenario, result.target?.expected)}`;
}

/** Returns a resolved scenario in the notation of scenario files. */
export function writtenScenario(scenario: ShrinkResult["scenario"]): Fields {
  const own = withoutReleaseDefaults(scenario);
  const consumers = own.consumers.map(writtenConsumer);
  return { ...own, consumers, faults: scenario.faults.map(toWritten) };
}

/** `expected` is written even if it is the default, because only a written expectation is enforced. */
export function scenarioText(scenario: ShrinkResult["scenario"], expected?: Expected): string {
  const document = new Document(withoutDefaults(writtenScenario(scenario), defaults()));
  // Without it, the load would wait for the faults and actions.
  if (
    !document.has("duration") &&
    plannedEnd(scenario) >= (parseDuration(scenario.duration) as Micros)
  )
    document.set("duration", scenario.duration);
  if (expected !== undefined) document.set("expect", expected);
  for (const [i, { throughput, keys }] of scenario.producers.entries()) {
    if (throughput === undefined) continue;
    // With a throughput, the rate follows from the padding, and the keys have another default.
    document.deleteIn(["producers", i, "rate"]);
    document.setIn(["producers", i, "keys"], keys);
  }
  visit(document, {
    // Use flow style for lists of numbers and for short maps.
    Seq(_, node, path) {
      if (keyOf(path) === "replicas") node.flow = true;
    },
    Map(_, node, path) {
      const list = keyOf(path.slice(0, -1));
      if (list === "faults" || list === "sends" || list === "admin") node.flow = true;
    },
  });
  return document.toString({ lineWidth: 100 });
}

/** Returns the key under which a node is stored. */
function keyOf(path: readonly unknown[]): string | null {
  const pair = path[path.length - 1];
  return isPair(pair) && isScalar(pair.key) ? String(pair.key.value) : null;
}

/** The schema's defaults, obtained by parsing a minimal scenario. Required fields have none. */
function defaults(): Fields {
  const required = "required";
  const minimal = scenarioSchema.parse({
    name: required,
    description: required,
    topics: [{ name: required }],
    producers: [{}],
    consumers: [{}],
    apps: [{ module: required }],
  });
  return JSON.parse(JSON.stringify(minimal), (_, value) =>
    value === required ? undefined : value,
  );
}

/** Each list element is compared with the default list's single element. */
function withoutDefaults(value: unknown, normal: unknown): unknown {
  if (Array.isArray(value)) {
    const one: unknown = Array.isArray(normal) ? normal[0] : undefined;
    return value.map((item) =>
      isFields(item) && isFields(one) ? withoutDefaults(item, one) : item,
    );
  }
  if (!isFields(value)) return value;
  const kept: { [key: string]: unknown } = {};
  for (const [key, part] of Object.entries(value)) {
    const usual = isFields(normal) ? normal[key] : undefined;
    // A list's single element only shows the defaults of an entry. The list itself defaults to empty.
    const whole = Array.isArray(usual) && isFields(usual[0]) ? [] : usual;
    if (part === undefined || JSON.stringify(part) === JSON.stringify(whole)) continue;
    const rest = withoutDefaults(part, usual);
    if (isFields(rest) && Object.keys(rest).length === 0 && isFields(usual)) continue;
    kept[key] = rest;
  }
  return kept;
}
