/** The cells of the grid: each operation, under each fault, on each of its roles, at three times. */

import { type FaultKind, KINDS } from "../../faults/plan.ts";
import { pauses } from "../../observe/declared-effects.ts";
import { RandomStream } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import { BACKGROUND_WORK } from "./background-work.ts";
import { CLIENT_STEPS } from "./client-steps.ts";
import { FOLLOWER, type Operation, type Role, type Site, VOTERS } from "./operation.ts";
import { OPERATOR_ACTIONS } from "./operator-actions.ts";

export const OPERATIONS: readonly Operation[] = [
  ...OPERATOR_ACTIONS,
  ...CLIENT_STEPS,
  ...BACKGROUND_WORK,
];

/** Whether each fault outlasts the session of a broker or a group's member. */
export const OUTLASTS_SESSION = {
  kill: false,
  stop: false,
  "power-off": true,
  pause: true,
  partition: true,
  "io-error": false,
  "crash-point": false,
  "thread-stall": false,
} as const satisfies { readonly [Kind in FaultKind]?: boolean };
export type GridFault = keyof typeof OUTLASTS_SESSION;
export const FAULTS = Object.keys(OUTLASTS_SESSION) as readonly GridFault[];

export const TIMINGS = ["before", "during", "after"] as const;
export type Timing = (typeof TIMINGS)[number];

export interface Cell {
  /** Such as `roll.power-off.leader.during`. It is also the cell's seed. */
  readonly name: string;
  readonly operation: Operation;
  readonly fault: GridFault;
  readonly role: Role;
  readonly timing: Timing;
}

export interface Grid {
  /** In an order in which every prefix covers the operations and the faults evenly. */
  readonly cells: readonly Cell[];
  readonly omitted: readonly (Cell & { readonly reason: string })[];
}

const GRIDS = new Map<string, Grid>();

export function gridOf(site: Site): Grid {
  return getOrCreate(GRIDS, JSON.stringify(site), () => {
    const all = OPERATIONS.flatMap(cellsOf).map((cell) => ({
      cell,
      reason: whyOmitted(cell, site),
    }));
    return {
      cells: evenly(all.flatMap(({ cell, reason }) => (reason === null ? cell : []))),
      omitted: all.flatMap(({ cell, reason }) => (reason === null ? [] : { ...cell, reason })),
    };
  });
}

function cellsOf(operation: Operation): Cell[] {
  return FAULTS.flatMap((fault) =>
    operation.roles.flatMap((role) =>
      TIMINGS.map((timing) => {
        const name = [operation.name, fault, role, timing].join(".");
        return { name, operation, fault, role, timing };
      }),
    ),
  );
}

function whyOmitted({ operation, fault, role, timing }: Cell, site: Site): string | null {
  const ofRole = role === "follower" ? [FOLLOWER] : role === "voter" ? [VOTERS] : [];
  for (const need of [...(operation.needs ?? []), ...ofRole]) {
    const reason = need(site);
    if (reason !== null) return reason;
  }
  const { effects, needsReal } = KINDS[fault];
  const { node, link, disk } = effects;
  if (needsReal && !site.isReal) return "a thread stall needs --real";
  if (node?.stalls === "threads" && role === "client") return "a built-in client has no threads";
  const { ends, crashPoint, targets } = operation.script(site);
  if (node?.diesAtDiskStep && (crashPoint === undefined || timing !== "during"))
    return "a crash point there is the same as a kill";
  if (timing === "during" && ends === undefined) return "it is a single step";
  if (role === "client" && disk) return "a client has no disk";
  if (role === "voter" && site.isKRaft && targets?.voter === undefined)
    return "the quorum's leader is the controller";
  if (operation.isLocal && (link || pauses(effects)) && timing !== (ends ? "during" : "before"))
    return "one timing is enough for a fault that leaves local work intact";
  return null;
}

/** The operations take turns, and each chooses the cell whose coordinates have been used least. */
function evenly(cells: readonly Cell[]): Cell[] {
  const random = new RandomStream("overlaps/order", "1");
  const shuffled = random.sample(cells, cells.length);
  const rows = random.sample(OPERATIONS, OPERATIONS.length).map((operation) => ({
    left: shuffled.filter((cell) => cell.operation === operation),
    uses: new Map<string, number>(),
  }));
  const total = new Map<string, number>();
  const ordered: Cell[] = [];
  while (ordered.length < cells.length) {
    for (const { left, uses } of rows) {
      const own = (key: string): number => uses.get(key) ?? 0;
      const costs = left.map(
        ({ fault, role, timing }) =>
          1_000 * own(fault) + (total.get(fault) ?? 0) + own(role) + own(timing),
      );
      const [cell] = left.splice(costs.indexOf(Math.min(...costs)), 1);
      if (cell === undefined) continue;
      for (const key of [cell.fault, cell.role, cell.timing]) uses.set(key, own(key) + 1);
      total.set(cell.fault, (total.get(cell.fault) ?? 0) + 1);
      ordered.push(cell);
    }
  }
  return ordered;
}
