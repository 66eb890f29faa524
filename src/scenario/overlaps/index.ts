/** Expands a scenario's `overlaps` into the cell that the seed names. */
import type { RandomStreams } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import type { Override } from "../overrides.ts";
import type { Drawn } from "../random/draw.ts";
import { ScenarioError } from "../scenario-error.ts";
import type { ScenarioFile } from "../scenario-file.ts";
import { cellScenario } from "./cell-scenario.ts";
import { type Cell, type Grid, gridOf } from "./grid.ts";
import { siteOf } from "./site.ts";

const KEPT = ["name", "description", "expect"];

export function isGrid({ value }: ScenarioFile): boolean {
  return value["overlaps"] === true;
}

/** Returns any other file unchanged. Throws ScenarioError. */
export function withCell(
  file: ScenarioFile,
  overrides: readonly Override[],
  variant: string | null,
  { streams, drawn }: { readonly streams: RandomStreams; readonly drawn: Drawn[] },
): ScenarioFile {
  if (!isGrid(file)) {
    if (!overrides.some(({ key }) => key === "overlaps")) return file;
    throw new ScenarioError("--set", null, "overlaps", "run the scenario named overlaps instead");
  }
  const { overlaps: _, ...own } = file.value;
  const ignored = Object.keys(own).find((field) => !KEPT.includes(field));
  if (ignored !== undefined) {
    const message =
      "has no effect, because overlaps generates the whole trial: change it with --set";
    throw new ScenarioError(file.file, file.lineOf([ignored]), ignored, message);
  }
  const site = siteOf(overrides, variant);
  const cell = cellOf(streams.seed, gridOf(site));
  const { fields, overlap } = cellScenario(cell, site, streams.stream("configure/overlaps"));
  drawn.push({ path: "cell", value: cell.name }, { path: "overlap", value: overlap });
  return { ...file, value: { ...own, ...fields } };
}

/** Numbers count through the grid again and again, so that every command with seeds can run it. */
function cellOf(seed: string, { cells, omitted }: Grid): Cell {
  const cell = /^\d+$/.test(seed)
    ? cells.at((Number(seed) - 1) % cells.length)
    : cells.find(({ name }) => name === seed);
  if (cell !== undefined) return cell;
  const reason = omitted.find(({ name }) => name === seed)?.reason;
  const hint = suggestion(
    seed,
    cells.map(({ name }) => name),
  );
  const message =
    reason === undefined
      ? `expected a number, or a cell such as roll.power-off.leader.during.${hint}`
      : `this cell does not apply: ${reason}`;
  throw new ScenarioError("--seed", null, seed, message);
}
