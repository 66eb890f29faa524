/**
 * Kafka's envelope: with three replicas, `min.insync.replicas=2` and `acks=all`, one fault on one server harms no
 * record. The right answer for each cell is known without any check or waiver.
 */

import { actsLike } from "../../src/faults/alike.ts";
import { KINDS } from "../../src/faults/kinds/index.ts";
import { FAULT_FORMS, type FaultForm, written } from "../../src/faults/single-faults.ts";
import { TIMEOUT_NAMES, type TimeoutName } from "../../src/scenario/cluster/timeouts.ts";
import { lossesOf } from "../../src/trial/judge/losses.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import type { Generated } from "../recount/scenarios.ts";
import { unpolled } from "./disks.ts";

const BROKER_ROLES = [
  "leader(orders-0)",
  "any(followers(orders-0))",
  "coordinator(billing)",
  "controller",
];

/** The roles of each control plane, by the release that stands for it. */
const ROLES = {
  "3.9": [...BROKER_ROLES, "zk-leader", "any(zk-followers)"],
  "4.4": [...BROKER_ROLES, "any(except(controllers, controller))"],
};

/** In milliseconds. A short fault ends before any session does, and a long one outlasts `replica.lag.time.max.ms`. */
const LENGTHS: { readonly [Name in TimeoutName]: readonly number[] } = {
  fast: [200, 4_000],
  medium: [500, 16_000],
  default: [1_000, 46_000],
};

const LOADS = {
  none: [],
  three: [{ sends: ["1s", "2s", "3s"].map((at) => ({ at, to: "orders-0" })) }],
  many: [{ rate: 5 }],
};

export interface Cell {
  readonly kafka: string;
  readonly role: string;
  readonly form: FaultForm;
  readonly timeouts: TimeoutName;
  readonly length: number;
  /** An early fault starts among the first records, and a late one ends just before the load does. */
  readonly isLate: boolean;
  readonly load: keyof typeof LOADS;
  /** Adds segment rolls and their flushes, and has the preferred replica lead again at the end. */
  readonly rolls?: true;
}

const PLACES = Object.entries(ROLES).flatMap(([kafka, roles]) =>
  roles.map((role) => ({ kafka, role })),
);

/** A KRaft controller is not a broker. */
function placesOf({ kind }: FaultForm): typeof PLACES {
  return PLACES.filter(
    ({ kafka, role }) =>
      !KINDS[kind].needsBroker ||
      (BROKER_ROLES.includes(role) && (role !== "controller" || kafka === "3.9")),
  );
}

export function envelopeCells(): Cell[] {
  return FAULT_FORMS.flatMap((form) =>
    TIMEOUT_NAMES.flatMap((timeouts) =>
      LENGTHS[timeouts]
        .slice(0, KINDS[form.kind].duration.rule === "instant" ? 1 : 2)
        .flatMap((length) =>
          placesOf(form).flatMap((place) =>
            (["none", "three", "many"] as const).flatMap((load) =>
              [false, true].map((isLate) => ({ ...place, form, timeouts, length, isLate, load })),
            ),
          ),
        ),
    ),
  );
}

/** Each function gives the cell that crashes at the nth step. Count up until the crash no longer happens. */
export function crashPointSeries(): ((nth: number) => Cell)[] {
  const common = {
    timeouts: "fast",
    length: 2_500,
    isLate: false,
    load: "many",
    rolls: true,
  } as const;
  return PLACES.flatMap((place) =>
    ["write", "sync"].flatMap((step) =>
      ["kill", "power-off"].map((by) => (nth: number): Cell => {
        return { ...place, ...common, form: { kind: "crash-point", fields: { step, by, nth } } };
      }),
    ),
  );
}

export function scenarioOf(cell: Cell, seed: string): Generated {
  const { kafka, role, form, timeouts, length, isLate, load, rolls } = cell;
  const at = isLate ? 4_500 : 1_500;
  const end = at + length + (isLate ? 100 : 4_000);
  const scenario = {
    name: "envelope",
    description: "One fault on one server of a cluster with the recommended settings.",
    kafka,
    timeouts,
    duration: `${end}ms`,
    cluster: {
      brokers: 3,
      config: { "min.insync.replicas": 2, "offsets.topic.num.partitions": 1 },
    },
    topics: [{ name: "orders", replicationFactor: 3, config: rolls ? { "segment.ms": 700 } : {} }],
    producers: LOADS[load].map((producer) => ({ ...producer, config: { acks: "all" } })),
    consumers: [{}, { group: "billing" }],
    faults: [written(form, role, at, length)],
    admin: rolls ? [{ elect: "preferred", at: `${end - 1_000}ms` }] : [],
  };
  return { text: JSON.stringify(scenario), seed };
}

/** The history's processes of the cells' two consumers, and of the final reader. */
const READERS = { c1: 1, c2: 1_001, "the final reader": 900_000 };

/** The ways in which a cell's result leaves the envelope, unless real Kafka has been shown to leave it too. */
export function outsideEnvelope(
  cell: Cell,
  result: TrialResult,
): { differences: string[]; exception: string | null } {
  const differences = damageOf(result);
  const exception = differences.length === 0 ? null : exceptionOf(cell, result);
  return { differences: exception === null ? differences : [], exception };
}

/** lab/bench/oracles/README.md has the evidence for each exception. */
function exceptionOf({ form, rolls, kafka }: Cell, result: TrialResult): string | null {
  const { status, outcome } = result;
  if (actsLike(form.kind, "bit-rot") && status === "expected" && outcome.lost === 0)
    return "a corrupt batch on the leader blocks reads";
  const causes = new Set(lossesOf(result).map(({ cause }) => cause));
  const [cause = ""] = causes.size === 1 && status === "known-bug" ? causes : [];
  const isPossible =
    (cause === "gap-between-segments" && rolls) ||
    (cause === "restart-unnoticed" && kafka === "3.9");
  return isPossible && KINDS[form.kind].losesData ? `${cause} loses records` : null;
}

function damageOf({ history, outcome, verdict, violations, why, scenario }: TrialResult): string[] {
  const counts = (["lost", "unreadable", "deleted", "duplicated", "outOfOrder", "skipped"] as const)
    .filter((name) => outcome[name] > 0)
    .map((name) => `${outcome[name]} ${name}`);
  const unread = Object.entries(READERS).flatMap(([name, own]) => {
    const { length } = unpolled(history, ({ process }) => process === own);
    return length === 0 ? [] : `${name} never got ${length}`;
  });
  // A trial without a record may say that it proves nothing.
  const isAnswered =
    verdict === "held" || (verdict === "unknown" && scenario.producers.length === 0);
  return [
    ...counts,
    ...unread,
    ...(outcome.stuck ?? []).map(({ client }) => `${client} is stuck`),
    ...(isAnswered ? [] : [violations[0]?.observed ?? String(why)]),
  ];
}
