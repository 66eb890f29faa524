/** Draws a seeded sample of Stryker's mutants from the code that makes Kafka's safety decisions. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type File, Instrumenter, type InstrumentResult } from "@stryker-mutator/instrumenter";
import seedrandom from "seedrandom";

export type Mutant = InstrumentResult["mutants"][number];

export interface Sample {
  readonly mutants: readonly Mutant[];
  /** The number of mutants that it was drawn from. */
  readonly population: number;
  /** The sources that have a switch for each of these mutants, by path. */
  readonly sources: ReadonlyMap<string, string>;
}

const FOLDERS = [
  ...["replica", "log", "controller", "quorum", "quorum-controller", "coordinator"].map(
    (name) => `kafka/${name}`,
  ),
  ...["zookeeper", "clients/producer", "clients/consumer"],
].map((name) => join("src/model", name));
/** These files declare data or check it, and decide nothing. */
const NOT_DECISIONS = /\.test\.ts$|testing\/|(assertions|config|messages|observations|steps)\.ts$/;
/** These mutators mostly change messages and empty out values that the code then trips over. */
const EXCLUDED = [
  "StringLiteral",
  "ObjectLiteral",
  "ArrayDeclaration",
  "ArrowFunction",
  "OptionalChaining",
  "Regex",
];

function instrument(files: readonly File[]): Promise<InstrumentResult> {
  const silent = new Proxy({}, { get: () => () => false });
  const instrumenter = new Instrumenter(silent as ConstructorParameters<typeof Instrumenter>[0]);
  return instrumenter.instrument(files, {
    plugins: null,
    excludedMutations: EXCLUDED,
    ignorers: [],
  });
}

function decisionFiles(): File[] {
  return FOLDERS.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
  )
    .filter((name) => name.endsWith(".ts") && !NOT_DECISIONS.test(name))
    .sort()
    .map((name) => ({ name, content: readFileSync(name, "utf8"), mutate: true }));
}

const keyOf = ({ fileName, location, replacement }: Mutant): string =>
  JSON.stringify([fileName, location, replacement]);

export async function drawSample(size: number, seed: string): Promise<Sample> {
  const files = decisionFiles();
  const all = (await instrument(files)).mutants.filter(({ status }) => status !== "Ignored");
  const random = seedrandom(seed);
  const drawn = all
    .map((mutant) => ({ mutant, rank: random() }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, size)
    .map(({ mutant }) => mutant);
  // A switch for every mutant would make each trial several times slower.
  const narrowed = files.flatMap((file) => {
    const own = drawn.filter(({ fileName }) => fileName === file.name);
    return own.length === 0 ? [] : { ...file, mutate: own.map(({ location }) => location) };
  });
  const switched = await instrument(narrowed);
  const wanted = new Set(drawn.map(keyOf));
  return {
    mutants: switched.mutants.filter((mutant) => wanted.has(keyOf(mutant))),
    population: all.length,
    sources: new Map(switched.files.map(({ name, content }) => [name, content])),
  };
}

/** For example `src/model/kafka/log/log.ts:12  a < b  ->  a <= b`. */
export function formatMutant({ fileName, location: { start, end }, replacement }: Mutant): string {
  const line = readFileSync(fileName, "utf8").split("\n")[start.line] ?? "";
  const original = line.slice(start.column, end.line === start.line ? end.column : undefined);
  return `${fileName}:${start.line + 1}  ${original}  ->  ${replacement.replace(/\s+/g, " ")}`;
}
