/** Code asks what a fault or a condition does, and never which kind it is. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";
import { SOURCE_FOLDERS } from "../scripts/subjects.ts";
import { FAULT_KINDS } from "../src/faults/plan.ts";
import { CONDITIONS } from "../src/trial/conditions/index.ts";
import { nameTestsOf } from "./kind-names.ts";

const ROOT = join(import.meta.dirname, "..");

/** Other things that share a name with a kind of fault, by where they are tested and as what. */
const NAMESAKES = [
  // The steps of the exhaustive search are a language of their own.
  { at: /^src\/(explore|scenario\/steps|trial\/steps)\//, as: /^(?!.*fault)/i },
  // A row of a report, a harm and an incident of the audit.
  { at: /./, as: /^(row\??\.kind|sought\.kind|incident)$/ },
  // How a crash point ends the process, and which step of a race loses data.
  { at: /mixed-plans\.ts$/, as: /^(fault\["by"\]|step\.kinds)$/ },
  { at: /declared-effects\.ts$/, as: /^fault\.by$/ },
  // The grid looks up how long to write each of its own faults.
  { at: /overlaps\/cell-scenario\.ts$/, as: /^kind$/ },
];

/** Parsing takes most of the time, so this leaves out the files that do not match. */
function sourcesWith(isRelevant) {
  const paths = globSync(`{${SOURCE_FOLDERS}}/**/*.{ts,tsx}`, {
    cwd: ROOT,
    ignore: ["**/*.test.ts", "**/testing/**", "**/node_modules/**"],
  });
  return new Map(
    paths
      .map((path) => [path, readFileSync(join(ROOT, path), "utf8")])
      .filter(([, text]) => isRelevant.test(text)),
  );
}

test("only a kind's own file tests for its name", () => {
  const files = sourcesWith(new RegExp(`\\bfault|Fault|"(${FAULT_KINDS.join("|")})"`));
  const wrong = [...nameTestsOf(files)].flatMap(([path, tests]) => {
    const isOwn = (name) =>
      path.startsWith("src/faults/kinds/") && files.get(path).includes(`\n  kind: "${name}",`);
    return tests
      .filter(({ names }) => !names.every(isOwn))
      .filter(({ subject }) => !NAMESAKES.some(({ at, as }) => at.test(path) && as.test(subject)))
      .map(({ line, subject, names }) => `${path}:${line} tests ${subject} for ${names}`);
  });
  expect(wrong).toEqual([]);
});

const testsIn = (code) => {
  const shared = 'export const DOWN = ["kill", "pause"];';
  return nameTestsOf(new Map(Object.entries({ "a.ts": code, "b.ts": shared }))).get("a.ts");
};

test.each([
  'fault.kind === "pause"',
  '"slow-disk" !== name',
  'switch (kind) { case "loss": }',
  '["kill", "stop"].includes(one.kind)',
  'const MILD = new Set(["latency"] as const); MILD.has(kind)',
  "DOWN.includes(kindOf(written))",
  'kinds.includes("loss")',
  'const WORDS = { "disk-full": "full", slow: "slow" }; WORDS[fault.kind]',
  '"stop" in fault',
  'written["power-off"] !== undefined',
  'fault.kind.startsWith("clock")',
  "/bit-rot|fsync/.test(text)",
])("finds %s", (code) => {
  expect(testsIn(code)).toHaveLength(1);
});

test.each([
  'stage.fault(0, { "slow-disk": "b1" })',
  'inject({ kind: "kill", target })',
  "random.pick(DOWN)",
  'harm === "loss"',
  "one.kind === other.kind",
])("allows %s", (code) => {
  expect(testsIn(code)).toEqual([]);
});

/** A condition has its kind in the field `of`. */
function conditionTestsOf(files) {
  const kinds = { names: Object.keys(CONDITIONS), subject: /\bof\b/ };
  return [...nameTestsOf(files, kinds)].flatMap(([path, tests]) =>
    tests
      .filter(({ subject }) => kinds.subject.test(subject))
      .map(({ line, subject, names }) => `${path}:${line} tests ${subject} for ${names}`),
  );
}

test("only the table of conditions tests for the name of a kind", () => {
  const files = [...sourcesWith(/FailOn|conditionKind|conditionOn/)].filter(
    ([path]) => !path.startsWith("src/trial/conditions/"),
  );
  expect(conditionTestsOf(new Map(files))).toEqual([]);
});

test.each([
  'parseFailOn(text)?.of === "disk"',
  '["health", "resync"].includes(of ?? "")',
  'switch (failOn.of) { case "latency": }',
])("finds the condition in %s", (code) => {
  expect(conditionTestsOf(new Map([["a.ts", code]]))).toHaveLength(1);
});
