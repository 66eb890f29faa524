/** The crashes that a campaign enumerates for the steps of a scenario. A seed names each of them. */
import type { Drawn } from "../random/draw.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import type { Step } from "./effects-schema.ts";

export const CRASH_KINDS = ["before", "after", "paused", "error", "outage"] as const;

export interface Crash {
  /** For example, `billing.send-invoices.before`. */
  readonly seed: string;
  readonly step: Step;
  readonly kind: (typeof CRASH_KINDS)[number];
}

/** A trial's `drawn` has the name of its crash under this path. */
export const CRASH = "crash";

const NAME = new RegExp(`^[a-z0-9-]+\\.[a-z0-9-]+\\.(${CRASH_KINDS.join("|")})$`);

/** The seed of the run without faults from which effects and steps are learned. */
export const LEARNING_SEED = "probe";

/** All crashes strike the run that showed the steps, so they find each step again and share their twins. */
export function worldSeed(seed: string, { effects }: Pick<ParsedScenario, "effects">): string {
  return typeof effects === "object" && NAME.test(seed) ? LEARNING_SEED : seed;
}

export function formatStep({ kind, place, nth, when }: Step): string {
  return [kind, place, nth && `#${nth}`, when && `for ${when}`].filter(Boolean).join(" ");
}

function wordsOf(text: string): string[] {
  return (text.toLowerCase().match(/[a-z0-9]+/g) ?? []).slice(0, 8);
}

/** A call with GET changes nothing, so only its failure is of interest. */
export function isLookup({ kind, place }: Step): boolean {
  return kind === "call" && place.startsWith("GET ");
}

export function crashesOf({ effects }: Pick<ParsedScenario, "effects">): Crash[] {
  const steps = typeof effects === "object" ? (effects.steps ?? []) : [];
  const names = steps.map(({ when = "", ...step }) => {
    const words = [...wordsOf(formatStep(step)), ...wordsOf(when)];
    return `${step.application}.${words.join("-")}`;
  });
  return steps.flatMap((step, i) => {
    const own = steps.filter(({ application }) => application === step.application);
    const isServed = step.kind === "write" || step.kind === "call";
    const isDisrupted = !isLookup(step) && step.when === undefined;
    const applies = {
      before: isDisrupted,
      after: !isLookup(step),
      paused: isDisrupted && own.some(({ kind }) => kind === "fetch"),
      error: isServed,
      outage: isServed || step.kind === "send",
    };
    const name = names.indexOf(names[i] as string) === i ? names[i] : `${names[i]}-step-${i + 1}`;
    return CRASH_KINDS.filter((kind) => applies[kind]).map((kind) => ({
      seed: `${name}.${kind}`,
      step,
      kind,
    }));
  });
}

/** If the seed names a crash, that is the trial's only fault. Its time is found when the trial runs. */
export function withCrash(scenario: ParsedScenario, seed: string, drawn: Drawn[]): ParsedScenario {
  if (typeof scenario.effects !== "object" || !NAME.test(seed)) return scenario;
  // A shrunk scenario keeps the seed, and lists the faults that are left.
  if (scenario.nemesis === undefined && scenario.faults.length > 0) return scenario;
  const { nemesis: _nemesis, maintenance: _maintenance, ...rest } = scenario;
  drawn.push({ path: CRASH, value: seed });
  return { ...rest, faults: [] };
}
