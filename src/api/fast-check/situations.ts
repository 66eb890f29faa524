/** Offers situations from the library to the generators, which take only what the user's options allow. */
import * as fc from "fast-check";
import type { Fields } from "../../scenario/fields.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SITUATIONS } from "../../scenario/situations/index.ts";
import { unmetNeed } from "../../scenario/situations/needs.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import { shapeOf } from "../../scenario/situations/shape.ts";
import { type Played, Stage } from "../../scenario/situations/stage.ts";
import { type Shrinks, shrinksOf } from "./versions.ts";

export function diceOf(random: fc.Random): Dice {
  return {
    pick: (values) => values[random.nextInt(0, values.length - 1)] as (typeof values)[number],
    between: (least, most) => random.nextInt(Math.floor(least), Math.floor(most)),
  };
}

/** A situation still happens without these, and a property's user has not asked for them. */
function isIncidental({ describe, elect, of }: Fields): boolean {
  return describe !== undefined || (elect === "preferred" && of === undefined);
}

export class Offer {
  readonly #played: Played;
  readonly #answers = new Map<keyof Played, string | null>();

  constructor({ faults, admin }: Played) {
    this.#played = { faults, admin: admin.filter((one) => !isIncidental(one)) };
  }

  /** Returns the part unless there is an objection. A generator asks again if a `filter` rejected it. */
  take(
    part: keyof Played,
    objection: (entries: readonly Fields[]) => string | null,
  ): readonly Fields[] | null {
    const entries = this.#played[part];
    if (entries.length === 0) return null;
    const answer = this.#answers.has(part) ? "A custom generator drew again." : objection(entries);
    this.#answers.set(part, answer);
    return answer === null ? entries : null;
  }

  /** False if the faults do not come from `faultPlans`, so that no situation can apply. */
  get isSeen(): boolean {
    return this.#answers.has("faults") || this.#played.faults.length === 0;
  }

  /** Why the generators did not take all of it, or null. */
  get refusal(): string | null {
    if (!this.isSeen) return "It needs faultPlans().";
    if (this.#played.admin.length > 0 && !this.#answers.has("admin"))
      return "It needs operatorActions().";
    return this.#answers.get("faults") ?? this.#answers.get("admin") ?? null;
  }
}

/** Generates one list, and shrinks it by leaving entries out. */
export class Whole<Entry> extends fc.Arbitrary<Entry[]> {
  readonly #entries: Entry[];

  constructor(entries: Entry[]) {
    super();
    this.#entries = entries;
  }

  generate(): fc.Value<Entry[]> {
    return new fc.Value(this.#entries, undefined);
  }

  canShrinkWithoutContext(_entries: unknown): _entries is Entry[] {
    return false;
  }

  shrink(entries: Entry[]): Shrinks<Entry[]> {
    return shrinksOf(entries.map((_, i) => new fc.Value(entries.toSpliced(i, 1), undefined)));
  }
}

/** By name: why a situation did not apply, or null if it was played. */
export type SituationsTried = Map<string, string | null>;

/** Tries the situations in random order, and returns what `generate` makes of the first that applies. */
export function drawSituation<Trial>(
  scenario: Scenario,
  dice: Dice,
  tried: SituationsTried,
  generate: (offer: Offer) => Trial,
): Trial | null {
  // The same generators serve properties on real Kafka.
  const shape = shapeOf(scenario, true);
  if (shape.topics.length === 0) return null;
  for (const { name, needs, play, pattern } of new Stage(shape, dice).sample(
    SITUATIONS,
    SITUATIONS.length,
  )) {
    const unmet = unmetNeed(needs, shape);
    if (unmet !== null) {
      tried.set(name, unmet.reason);
      continue;
    }
    const stage = new Stage(shape, dice);
    play(stage);
    const offer = new Offer(stage.played(100 * dice.between(5, 25) * shape.scale));
    const trial = generate(offer);
    // Ordinary plans play a pattern too, with whichever kinds are allowed.
    if (offer.refusal === null || pattern === undefined || !offer.isSeen)
      tried.set(name, offer.refusal);
    if (offer.refusal === null) return trial;
    if (!offer.isSeen) break;
  }
  return null;
}
