/**
 * Tests `kafka-search` and the checks with mutants of Kafka's classes that PIT chose. A first pass notes which
 * seeds run each mutant's line, and each mutant then runs only those. It is caught, survives or is unreached.
 * Read the survivors to tell the harmless from the missed.
 *
 * Run `npm run build`, then `npm run bench -- kafka-mutants`. `--mutants` and `--seeds` set the size, and
 * `--sample` draws other mutants. A survivor costs up to five CPU seconds for each seed.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { classPathOf, fetchKafka } from "../../../src/real-kafka/install/kafka-jars.ts";
import { DECISIONS, probedSearch } from "../kafka-coverage/probed-search.ts";
import { javaTool } from "../mutations/java-tool.ts";
import { RELEASE } from "../mutations/mutations.ts";
import { firstViolated, type Search } from "../mutations/search.ts";

const OUTCOMES = ["caught", "survived", "unreached"] as const;
type Outcome = (typeof OUTCOMES)[number];

const { values } = parseArgs({
  options: {
    mutants: { type: "string", default: "30" },
    seeds: { type: "string", default: "1..30" },
    sample: { type: "string", default: "1" },
    workers: { type: "string", default: "1" },
  },
});

function seedsReaching(owner: string, line: number, { code, trials }: Search): string[] {
  const probes = code.methods
    .filter((method) => method.class === owner && method.lines.includes(line))
    .map(({ probe, lines }) => probe + 1 + lines.indexOf(line));
  return trials
    .filter(({ executed }) => probes.some((probe) => executed?.probes.includes(probe)))
    .map(({ seed }) => seed);
}

function outcomeOf(cwd: string, seeds: readonly string[]): readonly [Outcome, detail: string] {
  if (seeds.length === 0) return ["unreached", "no seed"];
  const trial = firstViolated(cwd, { seeds: seeds.join(), workers: values.workers });
  if (trial === undefined) return ["survived", `${seeds.length} seeds`];
  return ["caught", `${trial.violations?.[0]?.check}, seed ${trial.seed}`];
}

const folder = mkdtempSync(join(tmpdir(), "kafka-mutants-"));
try {
  const draw = await javaTool(
    "lab/bench/kafka-mutants/Sample.java",
    "org.pitest:pitest:1.30.2",
    folder,
  );
  const jars = classPathOf(await fetchKafka(RELEASE, console.error));
  await draw([jars, folder, DECISIONS, values.mutants, values.sample]);
  const [population, ...rows] = readFileSync(join(folder, "sample.tsv"), "utf8").trim().split("\n");
  const reach = await probedSearch(["--seeds", values.seeds, "--workers", values.workers], folder);
  const failed = reach.trials.find(({ verdict }) => verdict === "violated");
  if (failed !== undefined) throw new Error(`seed ${failed.seed} fails without a mutant`);
  const outcomes = rows.map((row, i) => {
    const [owner = "", method, line, description] = row.split("\t");
    const seeds = seedsReaching(owner, Number(line), reach);
    const [outcome, detail] = outcomeOf(join(folder, String(i)), seeds);
    console.log(`${outcome.padEnd(10)} ${owner}.${method}:${line}  ${description}  (${detail})`);
    return outcome;
  });
  const counts = OUTCOMES.map((name) => `${outcomes.filter((one) => one === name).length} ${name}`);
  console.log(`${rows.length} of ${population} mutants: ${counts.join(", ")}`);
} finally {
  rmSync(folder, { recursive: true });
}
