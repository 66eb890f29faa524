/**
 * Generates fault plans in the notation of scenario files. The fields of each fault and their typical
 * values come from its definition in `faults/kinds`, so a new kind of fault needs no code here.
 */
import fc from "fast-check";
import { Draw } from "../../faults/draws.ts";
import type { Field } from "../../faults/kinds/kind.ts";
import { checkMoment, MOMENTS } from "../../faults/moments/index.ts";
import { FAULT_KINDS, type FaultKind, KINDS } from "../../faults/plan.ts";
import { parseTarget } from "../../faults/targets.ts";
import { type WrittenFault, writeNumber } from "../../faults/written.ts";
import { MILLISECOND, type Micros, RandomStream, SECOND } from "../../sim/index.ts";
import { checkNames, durations, oneOf, readDuration } from "./choices.ts";

export interface FaultPlanOptions {
  /** The kinds to generate, or `"all"`. The default is every kind that cannot destroy data on a disk. */
  readonly kinds?: readonly FaultKind[] | "all";
  /** Target expressions, simplest first. The default covers brokers, partition roles and the quorum. */
  readonly targets?: readonly string[];
  /** The triggers that some faults wait for, such as `"isr(orders-0) shrinks"`, or false for none. */
  readonly triggers?: readonly string[] | false;
  /** The maximum number of faults in a plan. Defaults to 4. */
  readonly maxFaults?: number;
  /** Faults start within this time after the load starts. Defaults to `"6s"`. */
  readonly within?: string;
  /** The longest that a fault lasts. Defaults to `"6s"`. */
  readonly maxDuration?: string;
}

/** These use ZooKeeper's terms. `trialProperty` translates them for a KRaft cluster. */
const TARGETS = [
  "leader(orders-0)",
  "b1",
  "b2",
  "b3",
  "controller",
  "any(followers(orders-0))",
  "followers(orders-0)",
  "zk-leader",
  "any(zookeeper)",
  "isr(orders-0)",
  "brokers",
  "zookeeper",
];
const PEERS = ["brokers", "zookeeper", "clients"];

/** Every trigger that needs no application, no transactions and no particular control plane. */
const TRIGGERS = [
  ...new Set(MOMENTS.flatMap(({ when, danger }) => (danger?.only ? [] : (when?.form ?? [])))),
].filter((form) => !/^(app|transaction)\(/.test(form));

const TIME_STEP: Micros = 100 * MILLISECOND;
const SAMPLES = 200;

/**
 * Generates lists of faults. Every list has at least one fault with a fixed time, so that something fires.
 * Plans shrink toward fewer, earlier and shorter faults with default fields.
 *
 * @throws RangeError if an option names an unknown kind, target or trigger.
 * @example
 * faultPlans({ kinds: ["kill", "partition", "loss"], maxFaults: 6 });
 */
export function faultPlans(options: FaultPlanOptions = {}): fc.Arbitrary<readonly WrittenFault[]> {
  const known = ["kinds", "targets", "triggers", "maxFaults", "within", "maxDuration"];
  checkNames("faultPlans option", Object.keys(options), known);
  const { kinds = FAULT_KINDS.filter((kind) => !KINDS[kind].losesData), maxFaults = 4 } = options;
  const chosen = kinds === "all" ? FAULT_KINDS : kinds;
  checkNames("fault kind", chosen, FAULT_KINDS);
  if (chosen.length === 0) throw new RangeError("kinds: expected at least one kind of fault");
  const triggers = options.triggers === false ? [] : (options.triggers ?? TRIGGERS);
  for (const trigger of triggers) checkMoment(trigger);
  // A plain word can be a node of a `Simulation`. Whoever runs the plan rejects it if it is not.
  for (const target of options.targets ?? [])
    if (!/^[a-z][a-z0-9-]*$/.test(target)) parseTarget(target);
  const timed = fc.record({
    at: durations(TIME_STEP, readDuration("within", options.within ?? "6s")),
  });
  const start =
    triggers.length === 0
      ? timed
      : fc.oneof(
          { withCrossShrink: true },
          { weight: 3, arbitrary: timed },
          { weight: 1, arbitrary: fc.record({ when: oneOf(triggers) }) },
        );
  const faults = fc.oneof(...chosen.map((kind) => faultsOf(kind, start, options)));
  return new WithTimedFault(fc.array(faults, { minLength: 1, maxLength: maxFaults, size: "max" }));
}

function faultsOf(
  kind: FaultKind,
  start: fc.Arbitrary<object>,
  { targets, maxDuration = "6s" }: FaultPlanOptions,
): fc.Arbitrary<WrittenFault> {
  const { duration, fields } = KINDS[kind];
  const values = fields.map((field) => {
    const choices =
      field.type === "target" ? [undefined, ...(targets ?? PEERS)] : valuesOf(kind, field);
    return oneOf(choices).map((value) => (value === undefined ? {} : { [field.written]: value }));
  });
  // A default duration below one step is part of the kind's meaning, as with fast-restart.
  const isFixed =
    duration.rule === "instant" || (duration.rule === "default" && duration.duration < TIME_STEP);
  const lasting = isFixed
    ? fc.constant({})
    : fc.record({ for: durations(TIME_STEP, readDuration("maxDuration", maxDuration)) });
  return fc
    .tuple(oneOf(targets ?? TARGETS), start, lasting, ...values)
    .map(([target, ...parts]) => {
      const fault = Object.assign({ [kind]: target }, ...parts);
      if (fault.peers === target) delete fault.peers;
      if (fault.shape === undefined) return fault;
      // A shaped partition divides the brokers among themselves, so it has no peers.
      const { shape: _shape, ...plain } = fault;
      if (targets !== undefined && target !== "brokers") return plain;
      const { peers: _peers, direction: _direction, ...shaped } = fault;
      return { ...shaped, [kind]: "brokers" };
    });
}

/** Returns a field's values, mildest first. `undefined` leaves the field at its default. */
function valuesOf(kind: FaultKind, field: Field): (string | number | undefined)[] {
  const topics = [{ name: "orders", partitions: 1 }];
  const context = {
    random: new RandomStream("samples", kind),
    topology: { brokers: [], zookeeper: [], clients: [], topics },
    sessionTimeout: 2 * SECOND,
    zooKeeper: true,
    clients: false,
  };
  const samples = Array.from({ length: SAMPLES }, () => {
    const fault: object = KINDS[kind].draw(new Draw(context, {}));
    return (fault as { readonly [name: string]: string | number | null })[field.name] ?? null;
  });
  const values = [...new Set(field.words ?? samples)]
    .flatMap((value) => (value === null || value === field.fallback ? [] : [value]))
    .sort((a, b) =>
      typeof a === "number" && typeof b === "number" ? Math.abs(a) - Math.abs(b) : 0,
    )
    .map((value) => (typeof value === "number" ? writeNumber(field, value) : value));
  // The default is as likely as all other values together.
  return field.fallback === undefined
    ? values
    : [undefined, ...values.slice(1).map(() => undefined), ...values];
}

const generated = new WeakSet<readonly WrittenFault[]>();

/** Returns true if `faultPlans` generated this very plan. */
export function isGeneratedPlan(plan: readonly WrittenFault[]): boolean {
  return generated.has(plan);
}

/** Like `filter`, but only for generation: a plan may shrink to a single triggered fault. */
class WithTimedFault extends fc.Arbitrary<readonly WrittenFault[]> {
  readonly #plans: fc.Arbitrary<readonly WrittenFault[]>;

  constructor(plans: fc.Arbitrary<readonly WrittenFault[]>) {
    super();
    this.#plans = plans;
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<readonly WrittenFault[]> {
    for (;;) {
      const plan = this.#plans.generate(random, bias);
      if (plan.value.every(({ when }) => when !== undefined)) continue;
      generated.add(plan.value);
      return plan;
    }
  }

  canShrinkWithoutContext(plan: unknown): plan is readonly WrittenFault[] {
    return this.#plans.canShrinkWithoutContext(plan);
  }

  shrink(
    plan: readonly WrittenFault[],
    context: unknown,
  ): fc.Stream<fc.Value<readonly WrittenFault[]>> {
    return this.#plans.shrink(plan, context);
  }
}
