/** Finds out which faults, operations and variant a harm needs, by leaving them out. */
import { type Disturbance, withDisturbances } from "../../analysis/twins/disturbances.ts";
import type { Twin } from "../../analysis/twins/twin.ts";
import { endingOf, onKafkaInsteadOf, type VariantReport } from "../../trial/variant/report.ts";
import {
  type Arm,
  type Comparison,
  type Count,
  compareArms,
  countHarm,
  type Runner,
  recursIn,
} from "./counts.ts";

export interface LeftOut {
  /** The position in the list of disturbances. */
  readonly fault: number;
  /** With `contributes`, the harm is rarer without it. With `unclear`, luck can explain the counts. */
  readonly role: "needed" | "contributes" | "not-needed" | "unclear";
  readonly with: Count;
  readonly without: Count;
}

/** It is filled in as the experiment goes, so that it is useful even if the budget runs out. */
export interface NeededFaults {
  /** Small sets that cause the harm without any of the other faults. */
  readonly enough: { readonly faults: readonly number[]; readonly count: Count }[];
  readonly leftOut: LeftOut[];
}

/** More alternatives than this would not help a reader. */
const MOST_SETS = 3;

/** `cheap` only proposes sets of faults. Whatever is reported has been shown on `base`. */
export async function findNeededFaults(
  runner: Runner,
  base: Arm,
  cheap: Arm,
  disturbances: readonly Disturbance[],
  found: NeededFaults,
): Promise<void> {
  const all = disturbances.map((_, i) => i);
  const armOf = (kept: readonly number[], { twin, from }: Arm): Arm => {
    const chosen = disturbances.filter((_, i) => kept.includes(i));
    return { twin: { ...twin, scenario: withDisturbances(twin.scenario, chosen) }, from };
  };
  const usual = await countHarm(runner, base);
  // A rare harm can only be followed in the trial's own timing.
  const isRare = usual.harmed * 2 <= usual.timings;
  const isEnough = async (kept: readonly number[], arm = base): Promise<boolean> => {
    if (isRare) return (await runner.run([armOf(kept, arm).twin]))[0]?.isHarmed === true;
    return recursIn(runner, armOf(kept, arm), usual.harmed - 1);
  };
  const suspects = new Set<number>();
  const addSet = async (from: readonly number[]): Promise<void> => {
    if (found.enough.length >= MOST_SETS || !(await isEnough(from))) return;
    const proposed = await minimize(from, (kept) => isEnough(kept, cheap));
    // The rest of the load can prevent a harm, for example by waking up a fetch.
    const faults = (await isEnough(proposed)) ? proposed : await minimize(from, isEnough);
    found.enough.push({ faults, count: await countHarm(runner, armOf(faults, base)) });
    for (const fault of faults.toReversed()) suspects.add(fault);
  };
  await addSet(all);
  for (const fault of suspects) {
    const others = all.filter((other) => other !== fault);
    // If both arms share everything before the fault, it still hits the state that it hit in the trial.
    const from = isRare ? (disturbances[fault] as Disturbance).at : base.from;
    const whole = { ...base, from };
    const comparison = await compareArms(runner, armOf(all, whole), armOf(others, whole));
    if (found.enough.every(({ faults }) => faults.includes(fault))) await addSet(others);
    const isAvoidable = found.enough.some(({ faults }) => !faults.includes(fault));
    found.leftOut.push({ fault, ...roleIn(comparison, isAvoidable) });
  }
  // Each of several faults can be enough by itself.
  if (found.enough.length > 1) await addSet(all.filter((fault) => !suspects.has(fault)));
}

export type VariantLeftOut = Omit<LeftOut, "fault"> & { readonly name: string };

/** Compares the trial with the same one on unchanged Kafka. A planted bug has no `report`. */
export async function leaveOutVariant(
  runner: Runner,
  base: Arm,
  name: string,
  report: VariantReport | undefined,
): Promise<VariantLeftOut> {
  const armOf = (change?: Partial<Twin>): Arm => ({ ...base, twin: { ...base.twin, ...change } });
  const withVariant = armOf(report && endingOf(report));
  const onKafka = armOf(report ? onKafkaInsteadOf(report) : { variant: null });
  return { name, ...roleIn(await compareArms(runner, withVariant, onKafka), false) };
}

/** `isAvoidable` is true if another experiment had the harm without what was left out. */
function roleIn(
  { more, fewer, differs }: Comparison,
  isAvoidable: boolean,
): Omit<LeftOut, "fault"> {
  const [ifRarer, otherwise] =
    isAvoidable || fewer.harmed > 0
      ? (["contributes", "not-needed"] as const)
      : (["needed", "unclear"] as const);
  return { role: differs ? ifRarer : otherwise, with: more, without: fewer };
}

/** Removes ever shorter runs of faults, starting with the latest. */
async function minimize(
  faults: readonly number[],
  isEnough: (kept: readonly number[]) => Promise<boolean>,
): Promise<readonly number[]> {
  let kept = faults;
  for (let size = kept.length; size > 0; size = Math.floor(size / 2)) {
    for (let end = kept.length; end > 0; end -= size) {
      const rest = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)];
      if (await isEnough(rest)) kept = rest;
    }
  }
  return kept;
}
