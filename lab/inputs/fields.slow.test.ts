/** Requires every field of the scenario schema to change a trial. A new field needs a line in `fields.txt`. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse, parseDocument } from "yaml";
import * as z from "zod";
import { runTrial } from "../../entries/trials.ts";
import type { Fields } from "../../src/scenario/fields.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { ADMIN_OPERATIONS, type AdminEntry } from "../../src/scenario/schema/admin-schema.ts";
import { scenarioSchema } from "../../src/scenario/schema/scenario-schema.ts";
import { settingWarnings } from "../../src/scenario/settings/names/relevance.ts";
import { adminOperations } from "../../src/scenario/validation/admin-operations.ts";

const BASE: Fields = {
  name: "case",
  description: "A case.",
  timeouts: "fast",
  duration: "2s",
  cluster: {
    config: { "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1 },
  },
  topics: [{ name: "orders", partitions: 2 }, { name: "results" }, { name: "other" }],
  producers: [{ rate: 20 }],
};

const CASES = readFileSync(new URL("fields.txt", import.meta.url), "utf8")
  .replaceAll("STREAMS", "streams: { from: orders, to: results }")
  .replaceAll("GROUP", "consumers: [{ count: 2, group: billing }]")
  .replaceAll("NEMESIS", "duration: 8s, nemesis: {}")
  .split("\n")
  .filter((line) => /^\w/.test(line))
  .map((line) => {
    const [field = "", value = "", shared = ""] = line.split(" | ");
    return { field, value, shared };
  });

/** The fields that change no event, or that `settings.test.ts` or the tests of rollouts cover. */
const ELSEWHERE =
  /^(name|description|failOn|stepStates|focus|overlaps|notCovered|leftOut|missing|admin\.0\.mayFail|topics\.0\.properties|(owed|rollout)\..*|cluster\.(features|scheduler|\w*[pP]roperties)|expect\.(status|verdict|outside)|cluster\.\w*[cC]onfig.*|(\w+\.0|transfers)\.config\..*)$/;

/** The fields that need a real program. The tests in `extensions/services` run those. */
const OF_PROGRAMS: { readonly [section: string]: string } = {
  "": "checks compare compare.ignore compare.redis compare.strict effects hostView nemesis.load",
  "clients.": "library version patch cold module command env producer consumer",
  "apps.0.":
    "module command name note count env envFile aliases ports args dependsOn restartPolicy restart maxRestart ready idle load",
  "services.0.":
    "postgres redis mongodb mysql mariadb engine port aliases ports init user password database config name",
  "producers.0.": "keySchema valueSchema",
  "http.": "answers schemaRegistry",
  "http.requests.0.":
    "get post put patch delete to port name once body headers rate timeout retries",
  "effects.":
    "ids fanOut seeded readers flows.0.input flows.0.when flows.0.causes flows.0.atMost steps.0.application steps.0.kind steps.0.place steps.0.nth steps.0.when",
};

function leavesOf(schema: unknown, path: readonly string[]): string[] {
  if (schema instanceof z.ZodObject) {
    return Object.entries(schema.shape).flatMap(([key, inner]) => leavesOf(inner, [...path, key]));
  }
  if (schema instanceof z.ZodArray) return leavesOf(schema.element, [...path, "0"]);
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((inner) => leavesOf(inner, path));
  const { def } = schema as z.ZodType;
  const inner = Reflect.get(def, "innerType") ?? Reflect.get(def, "in");
  return inner ? leavesOf(inner, path) : [path.join(".").replace(/(\.0)+$/, "")];
}

const fingerprints = new Map<string, string>();

function fingerprintOf(text: string): string {
  const scenario = resolveScenario(parseScenarioFile(text, "case.yaml"), "1");
  expect(settingWarnings(scenario.notes ?? [])).toEqual([]);
  const fingerprint =
    fingerprints.get(text) ?? runTrial({ scenario, seed: "1", invariants: false }).fingerprint;
  fingerprints.set(text, fingerprint);
  return fingerprint;
}

test.each(CASES)("$field changes a trial", ({ field, value, shared }) => {
  const before = JSON.stringify({ ...BASE, ...parse(`{ ${shared} }`) });
  const after = parseDocument(before);
  after.setIn(field.split(/(?<!config\..*)\./), parse(value));
  expect(fingerprintOf(JSON.stringify(after))).not.toBe(fingerprintOf(before));
});

/** Two values of the fields of `admin` that are not names. The trial reports an action that fails. */
const ADMIN_VALUES: { readonly [field: string]: readonly [unknown, unknown] } = {
  at: ["1s", "2s"],
  ago: ["1s", "2s"],
  position: [1, 2],
  of: [["orders-0"], ["orders-1"]],
  via: [undefined, "zookeeper"],
  config: [{}, { "retention.ms": 1 }],
  set: [{}, { "retention.ms": 1 }],
  unset: [[], ["retention.ms"]],
  reconfigure: ["b1", "b2"],
  unregister: ["b1", "b2"],
  "configure-broker": ["b1", "b2"],
  "enlarge-disk": ["b1", "b2"],
  throttle: [1_000, 2_000],
};
const ADMIN_CASES = Object.entries(ADMIN_OPERATIONS).flatMap(([operation, { needs, may }]) =>
  ["at", operation, ...needs, ...may].map((field) => ({ operation, field })),
);

test("every field of an operator's action changes the operation", () => {
  const valuesOf = (field: string): readonly unknown[] => ADMIN_VALUES[field] ?? ["ctl-1", "ctl-2"];
  const unchanged = ADMIN_CASES.filter(({ operation, field }) => {
    const entry = { at: "1s", of: ["orders-0"], [operation]: valuesOf(operation)[0] };
    const [first, second] = valuesOf(field).map((value) =>
      JSON.stringify(adminOperations([{ ...entry, [field]: value } as AdminEntry])),
    );
    return first === second;
  });
  // This field has only one value.
  expect(unchanged).toEqual([{ operation: "depose", field: "depose" }]);
});

test("every field has a case", () => {
  const covered = [
    ...CASES.map(({ field }) => field),
    ...ADMIN_CASES.map(({ field }) => `admin.0.${field}`),
    ...Object.entries(OF_PROGRAMS).flatMap(([section, fields]) =>
      fields.split(" ").map((field) => section + field),
    ),
  ];
  const fields = leavesOf(scenarioSchema, []);
  expect(fields.filter((field) => !covered.includes(field) && !ELSEWHERE.test(field))).toEqual([]);
});

test("a user's copy of a shipped scenario gets no warning", () => {
  const folder = new URL("../../scenarios/", import.meta.url);
  const warnings = readdirSync(folder)
    .filter((name) => name.endsWith(".yaml"))
    .flatMap((name) => {
      const file = parseScenarioFile(readFileSync(new URL(name, folder), "utf8"), name);
      const seeds = Array.from({ length: "nemesis" in file.value ? 60 : 2 }, (_, i) => `${i}`);
      const notes = seeds.flatMap((seed) => resolveScenario(file, seed).notes ?? []);
      return settingWarnings(notes).map((warning) => `${name}: ${warning}`);
    });
  expect(warnings).toEqual([]);
});
