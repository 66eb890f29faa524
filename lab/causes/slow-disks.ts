/**
 * Generates failovers and restarts during which one disk is slow or stalled. A twin with a healthy disk shows
 * how much of the outage the disk causes, and the result must name the disk for about that long.
 */
import fc from "fast-check";
import { covered } from "../../src/observe/spans.ts";
import { SECOND } from "../../src/sim/index.ts";
import type { Outage } from "../../src/trial/outcome/outcome.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { runCase, screenOf } from "./screen-oracle.ts";
import { type HarmfulFault, type SeveralFaults, textOf } from "./several-faults.ts";
import { disagreements } from "./span-oracle.ts";

const NAMES_DISK = /(slow|stalled) disk|disk (was|had been) (slow|stalled)/;

/** The phases of timers and backoffs make twins differ by this much. */
const NOISE = 2 * SECOND;

interface Situation {
  readonly replicas: string;
  readonly disk: string;
  readonly stops: readonly string[];
}

/** b1 leads, b2 is its successor, and b4 has no replica. `#` is the quorum, and `^` its leader. */
const SITUATIONS: readonly Situation[] = [
  { replicas: "1, 2, 3", disk: "b2", stops: ["b1"] },
  { replicas: "1, 2, 3", disk: "b3", stops: ["b1"] },
  { replicas: "1, 2, 3", disk: "#", stops: ["b1"] },
  { replicas: "1, 2, 3", disk: "#", stops: ["^", "b1"] },
  { replicas: "1", disk: "b1", stops: ["b1"] },
  { replicas: "1, 2, 3", disk: "b4", stops: ["b1"] },
  { replicas: "1, 2, 3", disk: "b1", stops: ["b1"] },
];

const TRIAL = fc.record({
  isKRaft: fc.boolean(),
  by: fc.constantFrom("900ms", "1500ms", null),
  stop: fc.constantFrom("kill", "stop"),
  at: fc.integer({ min: 2500, max: 3500 }),
  partitions: fc.constantFrom(2, 3),
  acks: fc.constantFrom("all", "all", "1"),
});

/** The situations take turns. The first fault of each trial is that of the disk. */
export function sampleSlowDisks(count: number, seed: number): SeveralFaults[] {
  const trials = fc.sample(fc.noBias(TRIAL), { numRuns: count, seed });
  return trials.map(({ isKRaft, by, stop, at, partitions, acks }, i) => {
    const { replicas, disk, stops } = SITUATIONS[i % SITUATIONS.length] as Situation;
    const quorum = isKRaft ? "controllers" : "zookeeper";
    const target = disk.replace("#", quorum);
    const slowness =
      by === null
        ? { kind: "disk-stall", rest: target }
        : { kind: "slow-disk", rest: `${target}, by: ${by}` };
    const failures = stops.map(
      (node, j): HarmfulFault => ({
        kind: node === "^" ? "kill" : stop,
        rest: node.replace("^", isKRaft ? "controller" : "zk-leader"),
        at: at + j,
        lasts: replicas === "1" ? 4000 : 14_000,
      }),
    );
    return {
      seed: String(i + 1),
      faults: [{ ...slowness, at: 2000, lasts: 13_000 }, ...failures],
      base: `name: slow-disks
description: A broker stops while a disk is slow.
kafka: ${isKRaft ? "4.4" : "3.9"}
timeouts: fast
duration: 19s
cluster: { brokers: 4, ${quorum}: 3 }
topics: [{ name: orders, replicas: [${Array(partitions).fill(`[${replicas}]`)}] }]
producers: [{ rate: 9, config: { acks: ${acks}, enable.idempotence: ${acks === "all"} } }]
consumers: [{}]
`,
    };
  });
}

export interface DiskGrade {
  /** True if the disk made an outage clearly longer. */
  readonly isHarmful: boolean;
  readonly problems: readonly string[];
}

/** Returns the longest time that one client and partition spent in the spans that `counts` accepts. */
function longest({ outcome }: TrialResult, of: Outage["of"], counts: RegExp): number {
  const own = outcome.outages.filter((outage) => outage.of === of);
  const times = own.map(({ partition }) =>
    covered(
      own
        .filter((outage) => outage.partition === partition)
        .flatMap(({ spans }) => spans)
        .filter(({ description }) => counts.test(description)),
    ),
  );
  return Math.max(0, ...times);
}

export function gradeSlowDisk(trial: SeveralFaults): DiskGrade {
  const result = runCase(trial, false);
  const twin = runCase({ ...trial, faults: trial.faults.slice(1) }, false);
  const row = screenOf(result).rows.get("Outage") ?? "";
  const problems = disagreements(result);
  let isHarmful = false;
  for (const of of ["writes", "reads"] as const) {
    const added = longest(result, of, /./) - longest(twin, of, /./);
    const named = longest(result, of, NAMES_DISK);
    const figures = `the disk adds ${added} to the outage of ${of}, and is named for ${named}`;
    if (named > Math.max(0, added) + NOISE || named < (added - NOISE) / 2) problems.push(figures);
    if (added <= NOISE) continue;
    isHarmful = true;
    if (!NAMES_DISK.test(row)) problems.push(`${figures}, but not on the screen`);
  }
  return { isHarmful, problems: problems.map((problem) => `${problem}\n${row}\n${textOf(trial)}`) };
}
