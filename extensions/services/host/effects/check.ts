/** Compares what each input caused under faults with what it causes without them. */
import type { EffectRules, Flow } from "../../../../src/scenario/applications/effects-schema.ts";
import { formatTime } from "../../../../src/sim/index.ts";
import { type Item, isSerial } from "./items.ts";
import { distinctCount, type Trail, takes, trailsOf } from "./trails.ts";

export const EFFECT_CHECKS = {
  "effect-missing": "An accepted input has all of its effects",
  "effects-partial":
    "An input that was not accepted has all of its effects or none: no row without its event, and no event without its row",
  "effect-repeated": "No row or outgoing call appears more often than without faults",
  "consumer-stopped": "No consumer stops for good",
} as const;

export type EffectCheck = keyof typeof EFFECT_CHECKS;

export interface EffectProblem {
  readonly check: EffectCheck;
  readonly detail: string;
  readonly observed: string;
}

export interface EffectsChecked {
  /** The number of inputs that were compared with a rule. */
  readonly inputs: number;
  /** The inputs that were accepted and had all of their effects. */
  readonly followed: ReadonlyMap<Flow, readonly Trail[]>;
  /** The number of inputs that reached a topic more often than without faults. */
  readonly repeated: number;
  /** The first problem of each kind, with the number of similar ones. */
  readonly problems: readonly EffectProblem[];
  readonly notes: readonly string[];
  /** The topics that inputs have reached, although no rule names them. */
  readonly detours: ReadonlySet<string>;
}

const isBranch = ({ when }: Flow): boolean => when !== undefined;

/** A request is not in its trail if its only ID was in a response that never came. */
function flowOf(
  trail: Trail,
  flows: readonly Flow[],
  { fanOut = {} }: EffectRules,
): Flow | undefined {
  const own = flows.filter(({ input }) => trail.at(input).length > 0);
  const ofRequests = own.filter(({ input }) => trail.at(input)[0]?.kind === "request");
  const ofRequest = ofRequests.find(({ input }) => input === trail.input?.place) ?? ofRequests[0];
  if (own.length > 0)
    return ofRequest ?? own.find(({ input }) => input === trail.first?.place) ?? own[0];
  if (trail.first?.kind === "request" || trail.all.some(({ place }) => place in fanOut))
    return undefined;
  const fitting = flows.filter(({ causes }) =>
    [...trail.items.keys()].every((place) => place in causes),
  );
  return fitting.length === 1 ? fitting[0] : undefined;
}

function nameOf(trail: Trail, input: Item | undefined): string {
  const [id] = [...trail.ids].sort((a, b) => Number(isSerial(a)) - Number(isSerial(b)));
  if (input === undefined) return `${id}`;
  const when = input.at === null ? "" : ` at ${formatTime(input.at)}`;
  return input.kind === "request"
    ? `${input.place} (${id})${when}`
    : `${id} in ${input.place}${when}`;
}

const isAccepted = (item: Item | undefined): boolean =>
  item !== undefined && (item.kind !== "request" || (item.status ?? 500) < 400);

class Comparison {
  readonly followed = new Map<Flow, Trail[]>();
  readonly problems = new Map<string, { readonly problem: EffectProblem; count: number }>();
  /** By topic: the inputs that were written more often than without faults. */
  readonly repeated = new Map<string, number>();
  /** The same inputs, each once. */
  readonly repeatedTrails = new Set<Trail>();
  /** By topic: the inputs that ended up in a topic that no run without faults uses. */
  readonly diverted = new Map<string, number>();
  readonly detours = new Set<string>();
  readonly #items: readonly Item[];
  readonly #rules: EffectRules;
  readonly #retryTopics: ReadonlySet<string>;

  constructor(items: readonly Item[], rules: EffectRules, retryTopics: ReadonlySet<string>) {
    this.#retryTopics = retryTopics;
    this.#items = items;
    this.#rules = rules;
  }

  compare(trail: Trail, flow: Flow): void {
    for (const { kind, place } of this.#unusualItems(trail, flow))
      if (kind === "record") this.detours.add(place);
    this.#missing(trail, flow);
    this.#repeats(trail, flow);
  }

  #report(check: EffectCheck, input: string, place: string, observed: string): void {
    const detail = JSON.stringify([input, place]);
    const key = `${check} ${place}`;
    const known = this.problems.get(key) ?? { problem: { check, detail, observed }, count: 0 };
    known.count++;
    this.problems.set(key, known);
  }

  /** Also searches the text, in case the ID is in an unusual field or next to other characters. */
  #reaches(trail: Trail, place: string): boolean {
    if (trail.at(place).length > 0) return true;
    const ids = [...trail.ids].filter((id) => !isSerial(id) && !id.includes(":"));
    return this.#items.some(
      (item) => item.place === place && ids.some((id) => item.text.includes(id)),
    );
  }

  #unusualItems(trail: Trail, flow: Flow): Item[] {
    const related =
      flow.when === undefined ? this.#rules.flows.filter(isBranch) : this.#rules.flows;
    const isUsual = (place: string): boolean =>
      place in this.#rules.ids || [flow, ...related].some((one) => place in one.causes);
    return trail.all.filter(({ place }) => !isUsual(place));
  }

  /**
   * The dead letter, for example, with which the application has dealt with a failure. An input that has come
   * back from a retry topic owes all of its effects, unless it then went to another topic or to a table.
   */
  #endOf(trail: Trail, flow: Flow): Item | undefined {
    const unusual = this.#unusualItems(trail, flow);
    const others = unusual.filter(({ place }) => !this.#retryTopics.has(place));
    const wasRetried = others.length < unusual.length;
    return others.find(({ kind }) => kind === "record" || (wasRetried && kind === "row"));
  }

  /** One effect in each place is enough, because a run without faults may have repeats too. */
  #missing(trail: Trail, flow: Flow): void {
    const { input, causes } = flow;
    const item = trail.at(input).at(-1);
    const lacking = Object.keys(causes).filter((place) => !this.#reaches(trail, place));
    if (lacking.length === 0) {
      if (isAccepted(item) && Object.keys(causes).length > 0)
        this.followed.set(flow, [...(this.followed.get(flow) ?? []), trail]);
      return;
    }
    const elsewhere = this.#endOf(trail, flow);
    if (elsewhere !== undefined) {
      increment(this.diverted, elsewhere.place);
      return;
    }
    const name = nameOf(trail, item);
    const missing = lacking.join(" or ");
    // In a sequence of requests, the effects that are present may be those of an earlier one.
    const isAlone = trail.routes.length <= 1;
    const present = Object.keys(causes).filter((place) => trail.at(place).length > 0);
    if (item !== undefined && isAccepted(item)) {
      const how = item.kind === "request" ? ` got status ${item.status}, but` : "";
      this.#report("effect-missing", input, missing, `${name}${how} never reached ${missing}`);
    } else if (isAlone && present.some((place) => trail.at(place)[0]?.kind !== "output")) {
      const how =
        item === undefined
          ? ""
          : item.status === null
            ? " got no response, and"
            : ` got status ${item.status}, and`;
      this.#report(
        "effects-partial",
        input,
        missing,
        `${name}${how} is in ${present.join(" and ")} but not in ${missing}`,
      );
    }
  }

  #repeats(trail: Trail, { input, causes, atMost }: Flow): void {
    const inputs = trail.at(input);
    // Serial numbers can be reused after a crash, which puts several requests in one trail.
    const scale = inputs[0]?.kind === "request" ? inputs.length : 1;
    const name = nameOf(trail, inputs[0]);
    for (const [place, items] of trail.items) {
      const count = distinctCount(items);
      const isRecord = items[0]?.kind === "record";
      const limit = isRecord ? causes[place] : atMost[place];
      if (limit === undefined || items.length <= limit * scale) continue;
      const hasKeys = items.every(({ idempotencyKey }) => idempotencyKey !== undefined);
      if (isRecord && !(hasKeys && count > limit * scale)) {
        increment(this.repeated, place);
        this.repeatedTrails.add(trail);
      } else if (count > limit * scale) {
        const keys = hasKeys && items[0]?.kind !== "row" ? ", with different idempotency keys" : "";
        this.#report(
          "effect-repeated",
          input,
          place,
          `${name} reached ${place} ${count} times instead of ${limit}${keys}`,
        );
      }
    }
  }
}

function increment(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

const inputsText = (count: number): string => (count === 1 ? "1 input" : `${count} inputs`);

/** `isComplete` tells whether a trail's effects had time and opportunity to happen. */
export function checkFlows(
  items: readonly Item[],
  rules: EffectRules,
  isComplete: (trail: Trail) => boolean,
  retryTopics: ReadonlySet<string> = new Set(),
): EffectsChecked {
  const comparison = new Comparison(items, rules, retryTopics);
  const branches = rules.flows.filter(isBranch);
  const trunks = rules.flows.filter((flow) => !isBranch(flow));
  let inputs = 0;
  const seeded = new Map(Object.entries(rules.seeded ?? {}));
  for (const trail of trailsOf(items, rules).filter(isComplete)) {
    const { lonelyTable = "" } = trail;
    const left = seeded.get(lonelyTable) ?? 0;
    seeded.set(lonelyTable, left - 1);
    if (left > 0) continue;
    const flows = [
      flowOf(trail, trunks, rules) ?? [],
      branches.filter((one) => takes(trail, one)),
    ].flat();
    if (flows.length > 0) inputs++;
    for (const flow of flows) comparison.compare(trail, flow);
  }
  const problems = [...comparison.problems.values()].map(
    ({ problem: { check, detail, observed }, count }) => ({
      check,
      detail,
      observed: count === 1 ? observed : `${observed} (and ${count - 1} more like it)`,
    }),
  );
  const notes = [
    ...[...comparison.repeated].map(
      ([place, count]) =>
        `${inputsText(count)} reached ${place} more than once, so its consumers must tolerate repeats`,
    ),
    ...[...comparison.diverted].map(
      ([place, count]) =>
        `${inputsText(count)} ended in ${place} instead of having the usual effects`,
    ),
  ];
  const repeated = comparison.repeatedTrails.size;
  const { followed, detours } = comparison;
  return { inputs, followed, repeated, problems, notes, detours };
}
