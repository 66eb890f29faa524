/**
 * Chooses which triggers the reactive nemesis uses in a trial, with which faults and how often.
 * `reactive.ts` acts on these choices.
 */
import { onlyKills } from "../observe/declared-effects.ts";
import { type Micros, type RandomStream, SECOND } from "../sim/index.ts";
import { kindsLike } from "./alike.ts";
import { type FaultKind, KINDS } from "./plan.ts";
import { TRIGGERS } from "./triggers/index.ts";
import type { Danger, TriggerDefinition } from "./triggers/trigger.ts";
import { roughDuration } from "./written.ts";

/** A trigger that the nemesis can use. */
export type Dangerous = TriggerDefinition & { readonly danger: Danger<unknown> };

const DANGEROUS = TRIGGERS.filter((moment): moment is Dangerous => moment.danger !== undefined);

/** Looks a trigger up by name. Throws a RangeError if there is none. */
export function dangerous(name: string): Dangerous {
  const moment = DANGEROUS.find(({ danger }) => danger.name === name);
  if (moment === undefined) throw new RangeError(`no dangerous moment "${name}"`);
  return moment;
}

/** The settings chosen for one trigger. */
export interface TriggerSetting {
  readonly name: string;
  readonly enabled: boolean;
  /** A summary for printing. */
  readonly description: string;
  /** The kinds of fault that it injects in this trial. */
  readonly kinds: readonly FaultKind[];
  /** How many of every thousand events it acts on. */
  readonly perMille: number;
  readonly stability: Micros;
  readonly budget: number;
}

/** How much more often an eager nemesis injects faults. */
const EAGER_PACE = 3;

interface TriggerOptions {
  readonly checksEffects?: boolean | undefined;
  /** The kinds that the scenario allows, whether or not they are on for this seed. */
  readonly possible: readonly FaultKind[];
  /** Scales the gaps between faults, in tenths. */
  readonly tenths: number;
  readonly eager: boolean;
  readonly transactions: boolean;
  readonly kraft: boolean;
  /** True if applications may be targeted. `only` excludes the servers. */
  readonly applications: boolean | "only";
}

/**
 * Chooses which triggers are on and how they behave. An eager nemesis enables more of them and
 * injects faults more often, even at low intensity.
 */
export function chooseTriggers(
  random: RandomStream,
  enabledKinds: ReadonlySet<FaultKind>,
  { possible, tenths, eager, transactions, kraft, applications, checksEffects }: TriggerOptions,
): TriggerSetting[] {
  const watched = DANGEROUS.map(({ danger }) => danger).filter(
    ({ only, ...danger }) =>
      (danger.applications ? applications !== false : applications !== "only") &&
      (kraft || only !== "kraft") &&
      (eager || !danger.eager) &&
      (transactions || !danger.transactions),
  );
  const stretch = eager ? Math.min(tenths, 10) : tenths;
  const usual = eager ? [300, 700] : [200, 500];
  return watched.map((danger) => {
    const { name, kinds: all, needs = [], rate } = danger;
    // An application has few triggers, and their windows are too short for scheduled faults to hit.
    const isEager = eager || danger.applications === true;
    const pace = isEager ? EAGER_PACE : 1;
    // Only a kill at one of these moments shows a lost effect, so no seed goes without it.
    const isCertain = checksEffects === true && danger.applications === true;
    const isUsable = (kind: FaultKind): boolean =>
      enabledKinds.has(kind) || (isCertain && onlyKills(KINDS[kind].effects));
    const isPossible = needs.every((kind) => kindsLike([kind], possible).length > 0);
    const kinds = isPossible ? kindsLike(all, possible).filter(isUsable) : [];
    // A trigger is on in half of the seeds. An eager one, or an application's, is on in three of
    // four.
    const drawn = random.chance(1, 2) || (isEager && random.chance(1, 2));
    const on = (drawn || isCertain) && kinds.length > 0;
    const perMille = random.pick(rate?.perMille ?? usual);
    const stability = Math.floor((random.between(2, 15) * SECOND * stretch) / (10 * pace));
    const budget = random.between(1, 6) * pace;
    const why = kinds.length === 0 ? "off: its kinds are off" : "off in this seed";
    const limits = `${perMille / 10}% of the moments, at most ${budget}, \
${roughDuration(stability)} apart`;
    const description = on ? `${danger.description}: ${limits}` : why;
    return { name, enabled: on, description, kinds, perMille, stability, budget };
  });
}
