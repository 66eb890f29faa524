/**
 * Regenerates the scenario files of the claims' exhibits, for when a model change stops one from
 * reproducing. Run `npx --no -- tsx lab/bench/claims/run.ts [file...]`. Without arguments it regenerates
 * every broken exhibit. After `trial claims --matrix --write` it also regenerates the matrix's
 * minimal counterexamples.
 */
import { writeFileSync } from "node:fs";
import type { CheckName } from "../../../src/checks/catalogue.ts";
import { CLAIMS, exhibitsOf } from "../../../src/validate/claims/catalogue.ts";
import type { Exhibit } from "../../../src/validate/claims/claim.ts";
import { scenarioPath, showExhibit } from "../../../src/validate/claims/exhibit.ts";
import { cellName, cellSettings, waysToLose } from "../../../src/validate/claims/matrix.ts";
import { readMeasured, writeMeasured } from "../../../src/validate/claims/measured.ts";
import { findExhibit } from "../../claims/find-exhibit.ts";

const SEEDS = Number(process.env["SEEDS"] ?? 400);
const wanted = process.argv.slice(2);

for (const exhibit of [...exhibitsOf(CLAIMS), ...exhibitsOfMatrix()]) {
  if (wanted.length > 0 && !wanted.includes(exhibit.file)) continue;
  const known = readMeasured().exhibits[exhibit.file];
  let shown: string | null = null;
  try {
    shown = showExhibit(exhibit, known?.seed ?? "1");
  } catch {
    shown = null;
  }
  if (shown !== null && wanted.length === 0) {
    if (known === undefined) keep(exhibit.file, "1", 0);
    console.log(`${exhibit.file}: shown. ${shown}`);
    continue;
  }
  const from = Date.now();
  const found = findExhibit(exhibit, SEEDS);
  if (found === null) {
    console.log(`${exhibit.file}: NOT FOUND`);
    continue;
  }
  writeFileSync(scenarioPath(exhibit.file), found.text);
  keep(exhibit.file, found.seed, found.faults);
  const seconds = ((Date.now() - from) / 1000).toFixed(0);
  console.log(
    `${exhibit.file}: seed ${found.foundSeed}, shrunk to ${found.faults} faults in ${seconds} s; ${showExhibit(exhibit, found.seed) ?? "NOT REPRODUCED IN A FULL RUN"}`,
  );
}

/** One exhibit for each way to lose a record under each kind of failure. */
function exhibitsOfMatrix(): Exhibit[] {
  // Scenario files that name no release run on 3.9.
  const cells = readMeasured().matrices["3.9"]?.cells ?? {};
  const exhibits: Exhibit[] = [];
  for (const [name, cell] of waysToLose(cells)) {
    const loss = cells[cellName(cell)]?.loss;
    if (loss == null || loss.clause === "violation") continue;
    const { clause, check } = loss;
    exhibits.push({
      clause,
      description: `an acknowledged record is lost with ${cellName(cell)}`,
      file: `matrix-${name}`,
      shows: { check: check as CheckName },
      from: { scenario: cell.failure, set: cellSettings(cell) },
    });
  }
  return exhibits;
}

function keep(file: string, seed: string, faults: number): void {
  const measured = readMeasured();
  writeMeasured({ ...measured, exhibits: { ...measured.exhibits, [file]: { seed, faults } } });
}
