/**
 * Takes the paths of `trial explore --real` on unmodified Kafka, and goes on after a disagreement.
 *
 *     npm run bench -- real-paths --kafka 3.9 --mode kraft --paths 100 [--set KEY=VALUE] [--also reassign]
 *
 * With dynamic voters available, every other path has them. It exits with 1 if a path has a finding.
 */

import { parseArgs } from "node:util";
import { COMMAND_EXTENSIONS } from "../../../entries/command-extensions.ts";
import { OutputFiles } from "../../../src/cli/output-files.ts";
import { backendFor } from "../../../src/cli/request/backend.ts";
import { wantedKafka } from "../../../src/cli/request/real-option.ts";
import { CoveringPaths } from "../../../src/explore/partition/real/covering-paths.ts";
import { type TakenPath, takePath } from "../../../src/explore/partition/real/real-path.ts";
import type { Premise } from "../../../src/explore/partition/rules/premise.ts";
import { questionWith } from "../../../src/explore/testing/questions.ts";
import { formatStep } from "../../../src/scenario/steps/steps.ts";

const { values } = parseArgs({
  options: {
    kafka: { type: "string", default: "4.4" },
    mode: { type: "string", default: "kraft" },
    paths: { type: "string", default: "100" },
    set: { type: "string", multiple: true, default: [] },
    also: { type: "string", multiple: true, default: [] },
    /** The numbers of the only paths to take, such as `3,17`. */
    only: { type: "string" },
  },
});
const { kafka, mode } = values;
const io = {
  extensions: COMMAND_EXTENSIONS,
  cwd: process.cwd(),
  err: (text: string) => void process.stderr.write(text),
  terminal: false,
};
const { backend } = await backendFor(wantedKafka({ real: true, kafka, mode }, io), {
  ...io,
  outputs: new OutputFiles(io),
});
const settings = {
  kafka,
  mode,
  "min.insync.replicas": 2,
  ...Object.fromEntries(values.set.map((text) => text.split("="))),
};
const premise = { added: values.also as Premise["added"] };
const voters = mode === "kraft" ? [{ "kraft.version": 0 }, { "kraft.version": 1 }] : [{}];
const sources = voters.map((level) => {
  const paths = new CoveringPaths();
  Array.from(paths.generate(questionWith({ ...settings, ...level }, [], premise)));
  return paths;
});

function finished(taking: Generator<void, TakenPath, void>): TakenPath {
  for (;;) {
    const { done, value } = taking.next();
    if (done) return value;
  }
}

function resultOf({ result, fatalBug }: TakenPath): string {
  if (result.verdict === "violated") return "violated";
  return fatalBug ?? (result.verdict === "held" ? "agreed" : "disagreed");
}

const counts = new Map<string, number>();
for (let number = 1; number <= Number(values.paths); number++) {
  // Both sources have the same order, so each takes a turn and skips the other's.
  const path = sources.map((paths) => paths.next())[number % sources.length];
  if (!path || values.only?.split(",").includes(String(number)) === false) continue;
  const taken = finished(takePath(path.conformance, path.steps, backend));
  const [name, { violations, why }] = [resultOf(taken), taken.result];
  counts.set(name, (counts.get(name) ?? 0) + 1);
  console.log(`${number} ${name}: ${path.steps.map(formatStep).join(", ")}`);
  if (name !== "violated" && name !== "disagreed") continue;
  for (const text of [
    why ?? [],
    violations.map(({ check, observed }) => `${check}: ${observed}`),
  ].flat())
    console.log(`  ${text}`);
  process.exitCode = 1;
}
console.log([...counts].map(([name, count]) => `${name}: ${count}`).join(", "));
process.exit();
