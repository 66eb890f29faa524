/**
 * Rules that drop, delay, hold, duplicate or reorder messages by type, within what TCP allows.
 *
 * A dropped message stalls its connection until one side gives up, and a delayed message holds up
 * later ones. Duplication and reordering need two connections: the first breaks while the message
 * is in flight, and the sender retries on a second.
 */
import type { RandomStream } from "./random.ts";
import type { Micros } from "./time.ts";

export interface MessageRule {
  /** Type of message as the service names it, such as `LeaderAndIsr.request`. Null matches any type. */
  readonly type: string | null;
  /** The sending and receiving node. Null matches any node. */
  readonly from: number | null;
  readonly to: number | null;
  readonly action:
    | { readonly kind: "drop" }
    | { readonly kind: "delay"; readonly by: Micros }
    /** The message waits at its receiver, in `Network.held`, until it is released. */
    | { readonly kind: "hold" }
    | { readonly kind: "duplicate"; readonly after: Micros }
    | { readonly kind: "reorder"; readonly within: Micros };
  /** The chance per thousand that the rule applies. `times` caps the total, or is null for no limit. */
  readonly perMille: number;
  readonly times: number | null;
}

/** A rule in force, with its count of applications. */
export class ActiveRule {
  readonly rule: MessageRule;
  applied = 0;
  /** Node pairs whose next matching message is the retry of an affected one, and is let through. */
  readonly #repeating = new Set<number>();

  constructor(rule: MessageRule) {
    this.rule = rule;
  }

  /** Decides whether the rule applies to this message, and counts it. */
  takes(type: string, from: number, to: number, random: RandomStream): boolean {
    const { rule } = this;
    if (rule.type !== null && rule.type !== type) return false;
    if (rule.from !== null && rule.from !== from) return false;
    if (rule.to !== null && rule.to !== to) return false;
    if (rule.times !== null && this.applied >= rule.times) return false;
    const pair = from * 65_536 + to;
    if (this.#repeating.delete(pair)) return false;
    if (!random.chance(rule.perMille, 1000)) return false;
    this.applied++;
    if (rule.action.kind === "duplicate" || rule.action.kind === "reorder")
      this.#repeating.add(pair);
    return true;
  }
}

/** A rule's effect on a message. `late` is added to its latency. */
export type RuleEffect =
  | { readonly kind: "drop" }
  | { readonly kind: "delay"; readonly late: Micros }
  /** The connecting side loses the connection while the message is in flight. */
  | { readonly kind: "break"; readonly late: Micros };

/** Returns the effect of the first rule that applies to a message that is being sent, or null. */
export function ruleEffect(
  rules: readonly ActiveRule[],
  type: string,
  from: number,
  to: number,
  random: RandomStream,
): RuleEffect | null {
  const applies = (active: ActiveRule): boolean =>
    active.rule.action.kind !== "hold" && active.takes(type, from, to, random);
  const action = rules.find(applies)?.rule.action;
  switch (action?.kind) {
    case undefined:
    case "hold":
      return null;
    case "drop":
      return { kind: "drop" };
    case "delay":
      return { kind: "delay", late: action.by };
    case "duplicate":
      return { kind: "break", late: action.after };
    case "reorder":
      return { kind: "break", late: random.below(action.within + 1) };
  }
}

/** True if a rule holds a message that has arrived. */
export function isHeld(
  rules: readonly ActiveRule[],
  type: string,
  from: number,
  to: number,
  random: RandomStream,
): boolean {
  return rules.some(
    (active) => active.rule.action.kind === "hold" && active.takes(type, from, to, random),
  );
}
