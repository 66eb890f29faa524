/** Draws a seeded sample of Stryker's mutants from the code that makes Kafka's safety decisions. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  type File,
  Instrumenter,
  type InstrumenterOptions,
  type InstrumentResult,
} from "@stryker-mutator/instrumenter";

type Mutant = InstrumentResult["mutants"][number];

interface Call {
  readonly type: string;
  readonly callee: { readonly name?: string; readonly property?: { readonly name?: string } };
}

export interface SampledMutant {
  /** The number of its switch. */
  readonly id: number;
  readonly name: string;
  /** For example `src/model/kafka/log/log.ts:12  a < b  ->  a <= b`. */
  readonly text: string;
}

type Described = Omit<SampledMutant, "id"> & { readonly mutant: Mutant };

export interface Sample {
  readonly mutants: readonly SampledMutant[];
  /** The number of switches, including those for other mutants of the same code. */
  readonly switches: number;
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

/** A change to what the model asserts or reports would be caught without doing any harm. */
const REPORTS: InstrumenterOptions["ignorers"][number] = {
  shouldIgnore(path) {
    const { type, callee } = (path as { node: Call }).node;
    const name = type === "CallExpression" ? (callee.name ?? callee.property?.name ?? "") : "";
    return /^(assert|observe|reportStep)/.test(name) ? "decides nothing" : undefined;
  },
};

function instrument(files: readonly File[]): Promise<InstrumentResult> {
  const silent = new Proxy({}, { get: () => () => false });
  const instrumenter = new Instrumenter(silent as ConstructorParameters<typeof Instrumenter>[0]);
  return instrumenter.instrument(files, {
    plugins: null,
    excludedMutations: EXCLUDED,
    ignorers: [REPORTS],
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

const SHOWN = 70;

const digestOf = (...parts: readonly unknown[]): string =>
  createHash("sha256").update(JSON.stringify(parts)).digest("hex");

/** Names mutants by their code and not by their line, so that a name outlasts edits elsewhere in the file. */
function describeAll(mutants: readonly Mutant[], files: readonly File[]): Described[] {
  const lines = new Map(files.map(({ name, content }) => [name, content.split("\n")]));
  const repeats = new Map<string, number>();
  return mutants.map((mutant) => {
    const { fileName, replacement, location } = mutant;
    const { start, end } = location;
    const line = lines.get(fileName)?.[start.line] ?? "";
    const original = line.slice(start.column, end.line === start.line ? end.column : undefined);
    const code = digestOf(fileName, line, original, replacement);
    repeats.set(code, (repeats.get(code) ?? 0) + 1);
    const change = [original, replacement].map((one) => one.replace(/\s+/g, " ").slice(0, SHOWN));
    return {
      mutant,
      name: digestOf(code, repeats.get(code)).slice(0, 8),
      text: `${fileName}:${start.line + 1}  ${change.join("  ->  ")}`,
    };
  });
}

/** With `names`, the sample is drawn only from those mutants. */
export async function drawSample(
  size: number,
  seed: string,
  names?: readonly string[],
): Promise<Sample> {
  const files = decisionFiles();
  const all = (await instrument(files)).mutants.filter(({ status }) => status !== "Ignored");
  const drawn = describeAll(all, files)
    .filter(({ name }) => names?.includes(name) ?? true)
    .map((one) => ({ ...one, rank: digestOf(seed, one.name) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, size);
  // A switch for every mutant would make each trial several times slower.
  const narrowed = files.flatMap((file) => {
    const own = drawn.filter(({ mutant }) => mutant.fileName === file.name);
    return own.length === 0 ? [] : { ...file, mutate: own.map(({ mutant }) => mutant.location) };
  });
  const switched = await instrument(narrowed);
  const wanted = new Map(drawn.map((one) => [keyOf(one.mutant), one]));
  return {
    mutants: switched.mutants.flatMap((mutant) => {
      const one = wanted.get(keyOf(mutant));
      return one === undefined ? [] : { id: Number(mutant.id), name: one.name, text: one.text };
    }),
    population: all.length,
    switches: switched.mutants.length,
    sources: new Map(switched.files.map(({ name, content }) => [name, content])),
  };
}
