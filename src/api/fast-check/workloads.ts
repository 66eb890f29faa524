/** Generates the clients of a scenario. */
import * as fc from "fast-check";
import type { ScenarioInput } from "../../scenario/schema/scenario-schema.ts";
import { formatDuration, type Micros } from "../../sim/index.ts";
import { COMMIT_POLICIES } from "../../workloads/consume-in-group.ts";
import { type Choice, choose } from "./choices.ts";
import { checkNames, checkOptions, isArbitrary, readDuration } from "./options.ts";
import { originOf, withDefaultCommit, withOrigin } from "./origins.ts";
import type { Pace } from "./pace.ts";
import { Paced } from "./paced.ts";
import { shorterTimes } from "./shrink-plan.ts";
import { type Shrinks, shrinksOf } from "./versions.ts";

/** The clients of a scenario, and how long they run. */
export type Workload = Pick<
  ScenarioInput,
  "duration" | "producers" | "consumers" | "transfers" | "zookeeperClients"
>;

/** The options of `workloads`. */
export interface WorkloadChoices {
  /**
   * `records` (the default) has producers and a consumer of all but added partitions. `group` reads with
   * a consumer group. `transactions` runs transfers between accounts. `znodes` has only ZooKeeper clients.
   */
  readonly kind?: Choice<"records" | "group" | "transactions" | "znodes">;
  /** When a group commits its offsets. Defaults to `after` processing, or to `auto` with `enable.auto.commit=true`. */
  readonly commit?: Choice<(typeof COMMIT_POLICIES)[number]>;
  /** The number of producers, or of clients that make transfers or use ZooKeeper. */
  readonly producers?: Choice<number>;
  /** The number of consumers. */
  readonly consumers?: Choice<number>;
  /** Records, transfers or ZooKeeper requests per second, for each producer. */
  readonly rate?: Choice<number>;
  /** The number of distinct keys. 0 sends records without keys, whose order per key cannot be checked. */
  readonly keys?: Choice<number>;
  /**
   * Faults start and end within this time. Defaults to `"8s"`, or `"16s"` for dense faults and most mixed
   * ones. That is scaled to the timeouts, and extended for a fault that outlasts a client's timeout.
   */
  readonly duration?: Choice<string>;
}

const WORKLOADS: Required<Omit<WorkloadChoices, "duration">> = {
  kind: "records",
  commit: "after",
  producers: [1, 2],
  consumers: [1, 2],
  rate: [5, 20],
  keys: [1, 5, 20],
};

/**
 * Generates workloads. Unless you set `rate` and `duration`, a counterexample shrinks below their defaults.
 *
 * @example
 * workloads({ kind: "group", consumers: [2, 3] });
 */
export function workloads(choices: WorkloadChoices = {}): fc.Arbitrary<Workload> {
  checkOptions("workloads option", choices, [...Object.keys(WORKLOADS), "duration"]);
  if (choices.keys !== undefined && [choices.kind].flat().every((one) => one === "transactions")) {
    throw new RangeError("keys: has no effect on transactions, whose keys are the accounts");
  }
  const kinds = [choices.kind ?? WORKLOADS.kind].flat();
  if (choices.commit !== undefined && kinds.every((one) => !isArbitrary(one) && one !== "group")) {
    throw new RangeError('commit: has no effect unless kind includes "group"');
  }
  for (const option of ["keys", "consumers"] as const) {
    if (choices[option] !== undefined && kinds.every((kind) => kind === "znodes"))
      throw new RangeError(`${option}: has no effect on znodes`);
  }
  return new Paced((pace) => new Workloads(chosenWorkloads(choices, pace), choices));
}

function chosenWorkloads(choices: WorkloadChoices, { load, dense }: Pace): fc.Arbitrary<Workload> {
  const paced = dense && { rate: dense.rates, producers: dense.producers ?? WORKLOADS.producers };
  const all = { ...WORKLOADS, ...paced, ...choices };
  const { kind, producers, consumers, rate, keys, duration = formatDuration(load) } = all;
  return fc
    .tuple(
      choose(kind),
      choose(producers),
      choose(consumers),
      choose(rate),
      choose(keys),
      choose(duration),
      choose(choices.commit ?? WORKLOADS.commit),
    )
    .map(([kind, count, readers, rate, keys, duration, commit]): Workload => {
      checkNames("kind of workload", [kind], ["records", "group", "transactions", "znodes"]);
      if (kind === "znodes") {
        // Without a second client, nothing would compete.
        const given = {
          ...(choices.producers !== undefined && { count }),
          ...(choices.rate !== undefined && { rate }),
        };
        return { duration, zookeeperClients: given };
      }
      if (kind === "transactions") {
        const config = withOrigin({ "isolation.level": "read_committed" }, { options: [] });
        return { duration, transfers: { count, rate }, consumers: [{ count: readers, config }] };
      }
      checkNames("commit mode", [commit], COMMIT_POLICIES);
      const consumer = { count: readers, ...(kind === "group" && { group: "billing", commit }) };
      if (kind === "group" && choices.commit === undefined) withDefaultCommit.add(consumer);
      return {
        duration,
        producers: [{ count, rate, keys }],
        consumers: [consumer],
      };
    });
}

const reduced = new WeakSet<Workload>();

/** True if shrinking has made the load smaller than any that is generated. */
export function isReducedLoad(workload: Workload): boolean {
  return reduced.has(workload);
}

const withOpenDuration = new WeakSet<Workload>();

/** True if the workload was generated, and the user did not choose its duration. */
export function hasOpenDuration(workload: Workload): boolean {
  return withOpenDuration.has(workload);
}

/** Returns the workload with a duration of at most `end`. */
export function endingAt(workload: Workload, end: Micros): Workload {
  if (readDuration("duration", workload.duration as string) <= end) return workload;
  const shorter = { ...workload, duration: formatDuration(end) };
  reduced.add(shorter);
  return shorter;
}

/** Shrinks within the choices first. It then lowers the rate and the duration, if the user left them open. */
class Workloads extends fc.Arbitrary<Workload> {
  readonly #generated: fc.Arbitrary<Workload>;
  readonly #choices: WorkloadChoices;

  constructor(generated: fc.Arbitrary<Workload>, choices: WorkloadChoices) {
    super();
    this.#generated = generated;
    this.#choices = choices;
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<Workload> {
    return this.#marked(this.#generated.generate(random, bias));
  }

  canShrinkWithoutContext(_workload: unknown): _workload is Workload {
    return false;
  }

  shrink(workload: Workload, context: unknown): Shrinks<Workload> {
    const smaller = [
      ...(this.#choices.duration === undefined ? shorterLoads(workload) : []),
      ...(this.#choices.rate === undefined ? slowerLoads(workload) : []),
    ];
    for (const one of smaller) reduced.add(one);
    const values = smaller.map((one) => new fc.Value(one, undefined));
    const all = reduced.has(workload)
      ? shrinksOf(values)
      : shrinksOf(this.#generated.shrink(workload, context), values);
    return all.map((value) => this.#marked(value));
  }

  #marked(workload: fc.Value<Workload>): fc.Value<Workload> {
    if (this.#choices.duration === undefined) withOpenDuration.add(workload.value);
    return workload;
  }
}

function shorterLoads(workload: Workload): Workload[] {
  return shorterTimes(readDuration("duration", workload.duration as string)).map((time) => ({
    ...workload,
    duration: formatDuration(time),
  }));
}

function slowerLoads(workload: Workload): Workload[] {
  const { producers = [], transfers } = workload;
  const current = Number((transfers ?? producers[0])?.rate);
  return [1, 2]
    .filter((rate) => rate < current)
    .map((rate) =>
      transfers === undefined
        ? { ...workload, producers: producers.map((one) => ({ ...one, rate })) }
        : { ...workload, transfers: { ...transfers, rate } },
    );
}

/** Returns the settings that the user wrote into the `config` of the workload's producers and consumers. */
export function clientSettingsOf({
  producers = [],
  consumers = [],
}: Workload): [name: string, value: unknown][] {
  return [...producers, ...consumers].flatMap(({ config = {} }) =>
    originOf(config) === undefined ? Object.entries(config) : [],
  );
}
