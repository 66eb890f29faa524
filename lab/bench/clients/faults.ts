/** Prints the single faults that harm Java's clients and the model's differently, and a table of totals. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { MODEL_FAULT_KINDS } from "../../../src/faults/kinds/index.ts";
import { type Cell, cellsOf } from "../../services/client-harms/cells.ts";
import {
  type Difference,
  differencesFrom,
  HARM_NAMES,
  type Harms,
  harmsOf,
  JAVA,
} from "../../services/client-harms/compare.ts";
import { seedsUpTo } from "./trials.ts";

interface Row {
  readonly java: Harms;
  readonly differences: readonly Difference[];
}

/** Java's trials cost the most, and do not depend on the model's clients, so the file ROWS keeps them. */
function javaHarmsOf({ text, seed }: Cell): Harms {
  const path = process.env["ROWS"];
  const lines = path && existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  const rows = lines.filter((line) => line !== "").map((line) => JSON.parse(line));
  const stored = rows.find((row) => row.text === text && row.seed === seed);
  if (stored !== undefined) return stored.harms;
  const harms = harmsOf({ text, seed }, JAVA);
  if (path) appendFileSync(path, `${JSON.stringify({ text, seed, harms })}\n`);
  return harms;
}

function compareCell(cell: Cell): Row {
  const java = javaHarmsOf(cell);
  const differences = differencesFrom(java, cell);
  if (differences.length > 0)
    console.log(`${cell.kind}, ${cell.cluster}, seed ${cell.seed}: ${cell.choices}`);
  for (const { harm, model } of differences)
    console.log(`  ${harm}: ${java[harm]} on Java, and ${model.join(", ")} on the model`);
  return { java, differences };
}

/** Compares the given kinds of fault, or all of them. */
export function compareFaults(kinds: readonly string[]): void {
  if (!kinds.every((name) => MODEL_FAULT_KINDS.some((kind) => kind === name)))
    throw new Error(`expected some of ${MODEL_FAULT_KINDS.join(", ")}`);
  const rows = seedsUpTo(1)
    .flatMap((seed) => [...cellsOf(seed)])
    .filter(({ kind }) => kinds.length === 0 || kinds.includes(kind))
    .map(compareCell);
  console.log("\n| Harm | Trials in which Java has it | Trials that differ |\n|---|---|---|");
  for (const name of HARM_NAMES) {
    const harmed = rows.filter(({ java }) => java[name] > 0);
    const differing = rows.filter(({ differences }) =>
      differences.some(({ harm }) => harm === name),
    );
    console.log(`| ${name} | ${harmed.length} | ${differing.length} |`);
  }
  const agreeing = rows.filter(({ differences }) => differences.length === 0);
  console.log(`\n${agreeing.length} of ${rows.length} trials agree on every harm`);
}
