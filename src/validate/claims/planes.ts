/**
 * Compares the same settings and failures across control planes: ZooKeeper, KRaft, and KRaft with
 * eligible leader replicas. Covers a few rows of the durability matrix, plus the failure that ELR
 * addresses.
 */
import { FAILURES, type LossCell, type MatrixRow, rowName } from "./matrix.ts";

export const PLANES = [
  { name: "zookeeper", words: "ZooKeeper", short: "Zoo-\nKeeper", set: { mode: "zookeeper" } },
  { name: "kraft", words: "KRaft", short: "KRaft", set: { mode: "kraft" } },
  {
    name: "kraft-elr",
    words: "KRaft, eligible leader replicas",
    short: "KRaft,\nELR",
    set: { mode: "kraft", "eligible.leader.replicas.enable": "true" },
  },
] as const;

export type PlaneName = (typeof PLANES)[number]["name"];

export const PLANE_FAILURES = [
  ...FAILURES.slice(0, -1),
  { name: "last-power-loss", words: "power loss of the last ISR member" },
  ...FAILURES.slice(-1),
] as const;

const SETTINGS: readonly MatrixRow[] = [
  { acks: "all", replicationFactor: 3, minInsyncReplicas: 2, unclean: false },
  { acks: "all", replicationFactor: 3, minInsyncReplicas: 1, unclean: false },
  { acks: "all", replicationFactor: 3, minInsyncReplicas: 2, unclean: true },
  { acks: "1", replicationFactor: 3, minInsyncReplicas: 2, unclean: false },
];

export interface PlaneRow extends MatrixRow {
  readonly failure: (typeof PLANE_FAILURES)[number]["name"];
  /** The display label. */
  readonly words: string;
}

/** Ordered from the strongest settings to the weakest, each under all failures. */
export const PLANE_ROWS: readonly PlaneRow[] = SETTINGS.flatMap((settings) =>
  PLANE_FAILURES.map(({ name, words }) => ({ ...settings, failure: name, words })),
);

/** In the order of PLANES. */
export function planeCellsOf(row: PlaneRow): (LossCell & { readonly plane: PlaneName })[] {
  const { words: _, ...settings } = row;
  return PLANES.map(({ name: plane, set }) => ({
    ...settings,
    plane,
    name: `${rowName(row)} ${row.failure} ${plane}`,
    set,
  }));
}
