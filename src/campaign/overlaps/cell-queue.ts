/** Decides which cell runs next. With a patch, it prefers those that are likely to run the changed code. */
import type { Cell } from "../../scenario/overlaps/grid.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { TrialSummary } from "../workers/task.ts";

/** Code may depend on the operation, on the fault and its target, or on both. */
function traitsOf({ operation, fault, role }: Cell): string[] {
  return [operation.name, fault, `${fault} ${role}`, `${operation.name} ${fault}`];
}

/** How many of the changed methods a cell ran on the unchanged release. */
export interface Forecast {
  readonly cell: Cell;
  readonly methods: number;
}

/** No trial runs this many probes, so an operation's first cell outranks whatever has been learned. */
const UNTRIED = 2 ** 32;

export class CellQueue {
  readonly #all: ReadonlyMap<string, Cell>;
  readonly #left: Set<Cell>;
  readonly #begun = new Set<Cell["operation"]>();
  /** By trait: the finished cells, and the sum of the probes that they ran. */
  readonly #traits = new Map<string, { cells: number; probes: number }>();
  readonly #forecasts = new Map<Cell["operation"], Forecast>();

  constructor(cells: readonly Cell[]) {
    this.#all = new Map(cells.map((cell) => [cell.name, cell]));
    this.#left = new Set(cells);
  }

  get size(): number {
    return this.#left.size;
  }

  /** Returns false if the cell was not waiting. */
  remove(name: string): boolean {
    const cell = this.#all.get(name);
    if (cell !== undefined) this.#begun.add(cell.operation);
    return cell !== undefined && this.#left.delete(cell);
  }

  learn({ seed, executed }: Pick<TrialSummary, "seed" | "executed">): void {
    const cell = this.#all.get(seed);
    if (cell !== undefined && executed !== undefined) this.#count(cell, executed.probes.length);
  }

  /** A cell that ran no changed method counts as its operation's first, so the campaign need not wait for it. */
  expect(forecasts: readonly Forecast[]): void {
    for (const forecast of forecasts) {
      const { cell, methods } = forecast;
      this.#forecasts.set(cell.operation, forecast);
      if (methods > 0) continue;
      this.#begun.add(cell.operation);
      this.#count(cell, 0);
    }
  }

  #count(cell: Cell, probes: number): void {
    for (const trait of traitsOf(cell)) {
      const sums = getOrCreate(this.#traits, trait, () => ({ cells: 0, probes: 0 }));
      sums.cells++;
      sums.probes += probes;
    }
  }

  /** The queue must not be empty. Equally promising cells keep their order. */
  take(): string {
    const left = [...this.#left];
    const isUninformed = this.#traits.size + this.#forecasts.size === 0;
    const scores = isUninformed ? [0] : left.map((cell) => this.#scoreOf(cell));
    const { name } = left[scores.indexOf(Math.max(...scores))] as Cell;
    this.remove(name);
    return name;
  }

  /** Each operation runs once before any is preferred. */
  #scoreOf(cell: Cell): number {
    const forecast = this.#forecasts.get(cell.operation);
    if (!this.#begun.has(cell.operation)) return UNTRIED + (forecast?.methods ?? 0);
    if (forecast?.methods === 0 && forecast.cell.name === cell.name) return -1;
    const known = traitsOf(cell).flatMap((trait) => this.#traits.get(trait) ?? []);
    return Math.max(0, ...known.map(({ cells, probes }) => probes / cells));
  }
}
