/**
 * Finds out by experiment whether a variant caused a trial's harm.
 *
 * A waiver's premise can be the variant's own work, as when it shrinks the ISR to a leader that then loses
 * power. But any change also shifts the timing, and so runs into Kafka's limits on other seeds than Kafka
 * does. One run without the variant cannot tell those apart, so both run under several timings.
 */

import { type CheckName, isCheck } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { REPORTERS } from "../reporters.ts";
import type { TrialResult } from "../result.ts";
import type { Attribution } from "./report.ts";

/** Timing 0 is the trial's own. */
const TIMINGS = [0, 1, 2, 3, 4, 5, 6, 7];
/** Harm is the variant's only if it has more than this many times as many records as Kafka's worst. */
const HARM_FACTOR = 2;

/** The figures that give harm a size, with the verb for each. */
const VERBS = {
  lost: "loses",
  duplicated: "duplicates",
  outOfOrder: "reorders",
  skipped: "makes consumers skip",
} as const;
type Figure = keyof typeof VERBS;

export type TwinRun = Pick<
  TrialResult,
  "violations" | "outside" | "outcome" | "phases" | "harmedRecords"
>;

/** Returns the same trial with or without the variant, under a timing. */
export type Twins = (side: "variant" | "kafka", timing: number) => TwinRun;

type Place = Pick<PublicFinding, "topic" | "partition">;

/**
 * Kafka's harm to one partition does not excuse a variant's to another. But chance can move harm between the
 * partitions of a topic, so the whole topic decides unless the partition clearly blames the variant.
 */
export function attributeAt(
  place: Place,
  twins: Twins,
  attribute: (twins: Twins) => Attribution,
): Attribution {
  const own = attribute(within(twins, place));
  const { topic } = place;
  return own.cause !== "unknown" || topic === undefined ? own : attribute(within(twins, { topic }));
}

function within(twins: Twins, { topic, partition }: Place): Twins {
  if (topic === undefined) return twins;
  const isOwn = (other: Place): boolean =>
    (other.topic ?? topic) === topic &&
    (partition === undefined || (other.partition ?? partition) === partition);
  const isNamed = (name: string): boolean =>
    partition === undefined
      ? name.slice(0, name.lastIndexOf("-")) === topic
      : name === `${topic}-${partition}`;
  return (side, timing) => {
    const run = twins(side, timing);
    // Finding the causes takes time.
    const harmed = run.outcome.lost === 0 ? [] : run.harmedRecords;
    const lost = harmed.filter((part) => part.figure === "lost" && isNamed(part.partition));
    const own = run.outcome.partitions.filter((one) => isNamed(one.partition));
    const total = (figure: Figure): number => own.reduce((sum, one) => sum + one[figure], 0);
    return {
      violations: run.violations.filter(isOwn),
      outside: run.outside.filter(isOwn),
      outcome: {
        ...run.outcome,
        lost: lost.reduce((sum, { records }) => sum + records, 0),
        duplicated: total("duplicated"),
        outOfOrder: total("outOfOrder"),
        skipped: total("skipped"),
      },
      phases: run.phases,
      harmedRecords: lost,
    };
  };
}

/** Attributes a finding that no waiver covers. Kafka promises that it never happens, so one run is enough. */
export function attributeViolation(check: string, twins: Twins): Attribution {
  const kafka = twins("kafka", 0);
  if (kafka.violations.some((finding) => finding.check === check)) {
    const evidence = `It is not the cause: Kafka also violates ${check} in the same trial`;
    return { check, cause: "kafka", evidence };
  }
  if (!isComplete(kafka)) return incomplete(check);
  const waived = kafka.outside.find((finding) => finding.check === check);
  if (waived === undefined)
    return { check, cause: "variant", evidence: `Without it, ${check} holds in the same trial` };
  const evidence = `Without it, ${check} also fails, but under ${waived.waiver}, which does not explain this failure`;
  return { check, cause: "unknown", evidence };
}

/** Attributes a finding that `waiver` covers. */
export function attributeWaived(check: string, waiver: string, twins: Twins): Attribution {
  const own = harmIn(twins("variant", 0), check);
  const evidence = `It is not the cause: ${check} also fails on Kafka under these faults`;
  const ofKafka: Attribution = { check, cause: "kafka", evidence };
  let worst = 0;
  for (const timing of TIMINGS) {
    worst = Math.max(worst, harmIn(twins("kafka", timing), check));
    if (own <= HARM_FACTOR * worst) return ofKafka;
  }
  if (!TIMINGS.every((timing) => isComplete(twins("kafka", timing)))) return incomplete(check);
  const worse = TIMINGS.filter(
    (timing) => harmIn(twins("variant", timing), check) > HARM_FACTOR * worst,
  );
  const share = `${worse.length} of ${TIMINGS.length} timings`;
  const figure = figureOf(check);
  const counts =
    worst === 0 || figure === undefined
      ? `${check} fails under ${share} with it, and under none without it`
      : `it ${VERBS[figure]} more than ${HARM_FACTOR * worst} records under ${share}, and Kafka at most ${worst}`;
  // The variant is to blame only if it is worse under most timings, which is five of the eight.
  if (2 * worse.length > TIMINGS.length)
    return {
      check,
      cause: "variant",
      evidence: `The waiver ${waiver} does not excuse it: ${counts}`,
    };
  if (worst > 0) return ofKafka;
  return { check, cause: "unknown", evidence: `It may have met ${waiver} by chance: ${counts}` };
}

/** Returns null unless the variant is why a client did not recover. */
export function attributeStuckClient(twins: Twins): Attribution | null {
  const isStuck = ({ outcome }: TwinRun): boolean => outcome.stuck !== undefined;
  const recovers = (run: TwinRun): boolean => isComplete(run) && !isStuck(run);
  if (!TIMINGS.every((timing) => recovers(twins("kafka", timing)))) return null;
  const stuck = TIMINGS.filter((timing) => isStuck(twins("variant", timing)));
  if (2 * stuck.length <= TIMINGS.length) return null;
  const evidence = `A client stays stuck under ${stuck.length} of ${TIMINGS.length} timings with it, and under none without it`;
  return { check: "EverybodyGoesOn" satisfies CheckName, cause: "variant", evidence };
}

/** Returns the number of harmed records, or 1 for a failed check that has no such figure. */
function harmIn({ violations, outside, outcome }: TwinRun, check: string): number {
  if (![...violations, ...outside].some((finding) => finding.check === check)) return 0;
  const figure = figureOf(check);
  if (figure === "lost") return outcome.lost;
  return Math.max(1, figure === undefined ? 0 : outcome[figure]);
}

function figureOf(check: string): Figure | undefined {
  if (isCheck(check, "NoAcknowledgedWriteLost")) return "lost";
  return (Object.keys(VERBS) as Figure[]).find((figure) => REPORTERS[figure]?.includes(check));
}

function isComplete({ phases }: TwinRun): boolean {
  return phases.some(({ name }) => name === "final reads");
}

function incomplete(check: string): Attribution {
  const evidence = `The cause of ${check} is unknown, because the same trial does not finish on Kafka`;
  return { check, cause: "unknown", evidence };
}
