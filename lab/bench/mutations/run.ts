/**
 * Tests the checks on real Kafka. Each mutation in mutations.ts changes one decision in Kafka's released
 * classes, and `trial campaign kafka-search --real --patch FOLDER` has 50 seeds to find a violation.
 *
 * Run `npm run build`, then `npm run bench -- mutations`, optionally with the names of mutations or areas.
 * `--seeds 101..150` uses other seeds. A mutation that survives costs about four minutes of CPU time.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import {
  classPathOf,
  fetchJars,
  fetchKafka,
  runTool,
} from "../../../src/real-kafka/install/kafka-jars.ts";
import { cacheFolder } from "../../../src/runtime/cache-folder.ts";
import { findJava } from "../../../src/runtime/jvm/installation.ts";
import { compileJar } from "../../../src/runtime/jvm/javac.ts";
import { MUTATIONS, type Mutation, RELEASE } from "./mutations.ts";

const JAVASSIST = "3.33.0-GA";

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
  const jars = join(cacheFolder(), `javassist-${JAVASSIST}`);
  if (!existsSync(jars)) await fetchJars(jars, [`org.javassist:javassist:${JAVASSIST}`]);
  const jar = join(folder, "mutate.jar");
  const options = ["-cp", classPathOf(jars), "-Xlint:all", "-Werror"];
  const files = ["lab/bench/mutations/Mutate.java"];
  compileJar(findJava().home, { what: "the mutator", files, options }, jar);
  const flags = ["-cp", `${classPathOf(jars)}:${jar}`];
  return ({ method, call = "", code }, into) => {
    const dot = method.lastIndexOf(".");
    const args = [kafka, into, method.slice(0, dot), method.slice(dot + 1), call, code];
    return runTool("java", [...flags, "-XX:TieredStopAtLevel=1", "Mutate", ...args], ".");
  };
}

interface JournalLine {
  readonly seed?: string;
  readonly verdict?: string;
  readonly violations?: readonly { readonly check: string; readonly observed: string }[];
}

/** Runs the campaign with an empty store in `cwd`. Returns its first violated trial, if any. */
function search(patch: string, cwd: string): JournalLine | undefined {
  const args = ["campaign", "kafka-search", "--real", "--kafka", RELEASE, "--patch", patch];
  const limits = ["--seeds", values.seeds, "--bail", "1", "--workers", values.workers];
  const command = [resolve("bin/trial.js"), ...args, ...limits, "--verdict-only"];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd,
    encoding: "utf8",
  });
  // A campaign in which the mutated line never ran is inconclusive, and the mutation has survived it.
  const isUnreached = stdout.includes("your change never ran");
  if (status !== 0 && status !== 1 && !isUnreached)
    throw new Error(`the campaign failed:\n${stdout}${stderr}`);
  const journals = join(cwd, "store", "campaigns");
  return readdirSync(journals)
    .flatMap((name) => readFileSync(join(journals, name), "utf8").trim().split("\n"))
    .map((line) => JSON.parse(line) as JournalLine)
    .find(({ verdict }) => verdict === "violated");
}

const mutations = selected(positionals);
const folder = mkdtempSync(join(tmpdir(), "mutations-"));
try {
  const mutate = await mutator(folder);
  for (const mutation of mutations) await mutate(mutation, join(folder, mutation.name, "classes"));
  let caught = 0;
  for (const { name } of mutations) {
    const trial = search("classes", join(folder, name));
    if (trial !== undefined) caught++;
    const { check, observed } = trial?.violations?.[0] ?? {};
    console.log(name.padEnd(42), trial === undefined ? "survived" : `seed ${trial.seed}: ${check}`);
    if (observed !== undefined) console.log(`    ${observed}`);
  }
  console.log(`${caught} of ${mutations.length} mutations were caught by seeds ${values.seeds}`);
} finally {
  rmSync(folder, { recursive: true });
}
