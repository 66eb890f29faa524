/**
 * Tests the checks on real Kafka. Each mutation in mutations.ts changes one decision in Kafka's released
 * classes, and `trial campaign kafka-search --real --patch FOLDER` has 50 seeds to find a violation.
 *
 * Run `npm run build`, then `npm run bench -- mutations`, optionally with the names of mutations or areas.
 * `--seeds 101..150` uses other seeds. A mutation that survives costs about four minutes of CPU time.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { classPathOf, fetchKafka } from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { javaTool } from "./java-tool.ts";
import { MUTATIONS, type Mutation, RELEASE } from "./mutations.ts";
import { firstViolated } from "./search.ts";

const JAVASSIST = "org.javassist:javassist:3.33.0-GA";

const { values, positionals } = parseArgs({
  options: {
    seeds: { type: "string", default: "1..50" },
    workers: { type: "string", default: "1" },
  },
  allowPositionals: true,
});

function selected(args: readonly string[]): Mutation[] {
  const all = Object.values(MUTATIONS).flat();
  if (args.length === 0) return all;
  return args.flatMap((word) => {
    const found = MUTATIONS[word] ?? all.filter(({ name }) => name === word);
    if (found.length === 0) throw new Error(`no mutation or area is called ${word}`);
    return found;
  });
}

/** Compiles Mutate.java, and returns a function that writes a mutated class into a folder. */
async function mutator(folder: string): Promise<(one: Mutation, into: string) => Promise<void>> {
  const kafka = classPathOf(await fetchKafka(RELEASE, console.error));
  const mutate = await javaTool("lab/bench/mutations/Mutate.java", JAVASSIST, folder);
  return ({ method, call = "", code }, into) => {
    const dot = method.lastIndexOf(".");
    return mutate([kafka, into, method.slice(0, dot), method.slice(dot + 1), call, code]);
  };
}

const mutations = selected(positionals);
const folder = mkdtempSync(join(tmpdir(), "mutations-"));
try {
  const mutate = await mutator(folder);
  for (const mutation of mutations) await mutate(mutation, join(folder, mutation.name, "classes"));
  let caught = 0;
  for (const { name } of mutations) {
    const trial = firstViolated(join(folder, name), values);
    if (trial !== undefined) caught++;
    const { check, observed } = trial?.violations?.[0] ?? {};
    console.log(name.padEnd(42), trial === undefined ? "survived" : `seed ${trial.seed}: ${check}`);
    if (observed !== undefined) console.log(`    ${observed}`);
  }
  console.log(`${caught} of ${mutations.length} mutations were caught by seeds ${values.seeds}`);
} finally {
  rmSync(folder, { recursive: true });
}
