/** Decides which cell runs next. With a patch, it prefers those that are likely to run the changed code. */
import type { Cell } from "../../scenario/overlaps/grid.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { TrialSummary } from "../workers/task.ts";

/** Code may depend on the operation, on the fault and its target, or on both. */
function traitsOf({ operation, fault, role }: Cell): string[] {
  return [operation.name, fault, `${fault} ${role}`, `${operation.name} ${fault}`];
}

export class CellQueue {
  readonly #all: ReadonlyMap<string, Cell>;
  readonly #left: Set<Cell>;
  readonly #begun = new Set<Cell["operation"]>();
  /** By trait: the finished cells, and the sum of the probes that they ran. */
  readonly #traits = new Map<string, { cells: number; probes: number }>();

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
    if (cell === undefined || executed === undefined) return;
    for (const trait of traitsOf(cell)) {
      const sums = getOrCreate(this.#traits, trait, () => ({ cells: 0, probes: 0 }));
      sums.cells++;
      sums.probes += executed.probes.length;
    }
  }

  /** The queue must not be empty. Equally promising cells keep their order. */
  take(): string {
    const left = [...this.#left];
    const scores = this.#traits.size === 0 ? [0] : left.map((cell) => this.#scoreOf(cell));
    const { name } = left[scores.indexOf(Math.max(...scores))] as Cell;
    this.remove(name);
    return name;
  }

  /** Each operation runs once before any is preferred. */
  #scoreOf(cell: Cell): number {
    if (!this.#begun.has(cell.operation)) return Infinity;
    const known = traitsOf(cell).flatMap((trait) => this.#traits.get(trait) ?? []);
    return Math.max(0, ...known.map(({ cells, probes }) => probes / cells));
  }
}
