/**
 * Recovers the order in which a run's applications processed its inputs. Every order that it returns keeps
 * the order within each partition, so a wrong guess can only fail to explain a trial.
 */
import { isLookup } from "../../../src/scenario/applications/crashes.ts";
import { type Micros, SECOND } from "../../../src/sim/index.ts";
import { distinctBy, groupBy } from "../../../src/util/group-by.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { partitionName } from "../../../src/workloads/history-recorder.ts";
import type { Input } from "../../../src/workloads/input-script.ts";
import { inputsIn } from "../host/comparison/end-state.ts";
import { succeeded } from "../host/neighbors/earlier-responses.ts";
import { stepKey } from "../host/steps/input-steps.ts";
import type { TakenStep } from "../host/steps/step-log.ts";
import {
  deliveredIn,
  exchangesIn,
  hasChainedRequests,
  isSentOnce,
  itemsIn,
  keyOf,
  sentIn,
} from "./run-inputs.ts";
import type { ServiceRun } from "./service-run.ts";

interface Position {
  readonly input: Input;
  readonly partition: string;
  readonly offset: number;
}

/** An input has completed a step. */
interface Progress {
  readonly input: Input;
  readonly step: TakenStep;
}

/** The inputs of a twin, and when each is sent. */
export interface Schedule {
  readonly inputs: readonly Input[];
  readonly times: readonly Micros[];
}

/** Finds the first record of each input. A request that has none gets a partition of its own. */
function positionsIn(run: ServiceRun): Position[] {
  const records = itemsIn(run)
    .filter(({ kind }) => kind === "record")
    .sort((a, b) => (a.at ?? 0) - (b.at ?? 0));
  const counts = new Map<string, number>();
  return deliveredIn(run).map((input) => {
    const chosen = run.applications.script?.partitions.get(input);
    const isChained = chosen === undefined && hasChainedRequests(run);
    const topic = chosen?.slice(0, chosen.lastIndexOf("-"));
    const { position } =
      records.find(
        (item) =>
          (topic === undefined || item.position?.topic === topic) &&
          inputsIn(item, [input]).length > 0,
      ) ?? {};
    if (position !== undefined && !isChained)
      return {
        input,
        partition: partitionName(position.topic, position.partition),
        offset: position.offset,
      };
    const partition = chosen ?? (isChained ? "chained requests" : keyOf(input));
    const offset = counts.get(partition) ?? 0;
    counts.set(partition, offset + 1);
    return { input, partition, offset };
  });
}

/** Sorts a partition by offset, unless that puts a request before one that had succeeded when it was sent. */
function inLogOrder(run: ServiceRun, positions: readonly Position[]): Input[] {
  const exchanges = exchangesIn(run);
  const sorted = positions.toSorted((a, b) => a.offset - b.offset).map(({ input }) => input);
  let latestStart = 0;
  for (const exchange of sorted.flatMap((input) => exchanges.get(keyOf(input)) ?? [])) {
    if (succeeded(exchange) && (exchange.ended ?? latestStart) < latestStart)
      return positions.map(({ input }) => input);
    latestStart = Math.max(latestStart, exchange.at);
  }
  return sorted;
}

export class InputOrder {
  readonly #run: ServiceRun;
  readonly #positions: readonly Position[];
  readonly #partitions: readonly (readonly Input[])[];
  /** In the order in which the steps began. */
  readonly #progress: Progress[] = [];
  #hasUnattributedStep = false;

  constructor(run: ServiceRun) {
    this.#run = run;
    this.#positions = positionsIn(run);
    this.#partitions = [...groupBy(this.#positions, ({ partition }) => partition).values()].map(
      (positions) => inLogOrder(run, positions),
    );
    const from = run.result.phases[0]?.to ?? 0;
    const steps = run.applications.steps.taken.filter(
      (step) =>
        step.began >= from && step.tookEffect !== null && step.kind !== "fetch" && !isLookup(step),
    );
    this.#attribute(steps);
    this.#progress.sort((a, b) => a.step.began - b.step.began);
  }

  /** A step without an ID belongs to the inputs that its process next names, commits or responds to. */
  #attribute(steps: readonly TakenStep[]): void {
    const waiting = new Map<string, TakenStep[]>();
    const committed = new Map<string, number>();
    const exchanges = exchangesIn(this.#run);
    const isServing = ({ instance, began }: TakenStep, input: Input): boolean => {
      const exchange = exchanges.get(keyOf(input));
      return (
        exchange?.to === instance && exchange.at <= began && began <= (exchange.ended ?? began)
      );
    };
    for (const step of steps) {
      const own = getOrCreate(
        waiting,
        `${step.instance} ${step.incarnation}`,
        (): TakenStep[] => [],
      );
      const inputs = [...(step.inputs ?? []), ...this.#newlyCommitted(step, committed)];
      if (inputs.length === 0 && step.kind === "commit") continue;
      if (inputs.length === 0) {
        inputs.push(...sentIn(this.#run).filter((input) => isServing(step, input)));
        this.#hasUnattributedStep ||= inputs.length > 1;
      }
      // A commit for several partitions does not show which came first.
      if ((step.offsets?.size ?? 0) > 1) {
        this.#hasUnattributedStep ||= own.splice(0).length > 0;
        continue;
      }
      own.push(step);
      if (inputs.length === 0) continue;
      for (const alike of groupBy(own.splice(0), stepKey).values())
        for (const [i, input] of inputs.entries())
          this.#progress.push({ input, step: alike[Math.min(i, alike.length - 1)] as TakenStep });
    }
    this.#hasUnattributedStep ||= [...waiting.values()].some(({ length }) => length > 0);
  }

  #newlyCommitted({ application, offsets }: TakenStep, committed: Map<string, number>): Input[] {
    return [...(offsets ?? [])].flatMap(([name, to]) => {
      const from = committed.get(`${application} ${name}`) ?? 0;
      committed.set(`${application} ${name}`, to);
      return this.#positions
        .filter(({ partition, offset }) => partition === name && from <= offset && offset < to)
        .map(({ input }) => input);
    });
  }

  /** True if Kafka could deliver only one order, or if every step shows which input it was for. */
  get isCertain(): boolean {
    return this.#partitions.length <= 1 || !this.#hasUnattributedStep;
  }

  /** True if each application began the inputs in the order in which they were sent. */
  get isAsSent(): boolean {
    const sent = sentIn(this.#run);
    const effects = this.#progress.filter(({ step }) => step.kind !== "commit");
    return [...groupBy(effects, ({ step }) => step.application).values()].every((own) => {
      const places = [...new Set(own.map(({ input }) => sent.indexOf(input)))];
      return places.every((place, i) => place >= (places[i - 1] ?? 0));
    });
  }

  hasProgressed(input: Input): boolean {
    return this.#progress.some(
      (progress) => progress.input === input && progress.step.kind !== "commit",
    );
  }

  /** The order in which the inputs first completed any step, and then that of each single step. */
  recovered(): Input[][] {
    const firsts = (progress: readonly Progress[]): Map<Input, number> =>
      new Map(progress.toReversed().map((entry) => [entry.input, this.#progress.indexOf(entry)]));
    const overall = firsts(this.#progress);
    const ofSteps = [...groupBy(this.#progress, ({ step }) => stepKey(step)).values()].map(firsts);
    const exchanges = exchangesIn(this.#run);
    // A request that was refused may have taken no step.
    const rankAt = (at: Micros): number =>
      this.#progress.filter(({ step }) => step.began <= at).length - 0.5;
    return [overall, ...ofSteps].map((ranks) =>
      this.#merged(
        (input) =>
          ranks.get(input) ?? overall.get(input) ?? rankAt(exchanges.get(keyOf(input))?.ended ?? 0),
      ),
    );
  }

  /**
   * When the inputs first completed each step. An application may have read its clock before it was paused
   * or began to retry, so each step also counts from the end of the previous one.
   */
  schedules(wanted: readonly Input[]): Schedule[] {
    const { taken } = this.#run.applications.steps;
    const began = (step: TakenStep): Micros => step.began;
    const ready = (step: TakenStep): Micros =>
      taken.findLast(
        ({ instance, tookEffect }) =>
          instance === step.instance && tookEffect !== null && tookEffect < step.began,
      )?.tookEffect ?? 0;
    const effects = this.#progress.filter(({ step }) => step.kind !== "commit");
    const all = [...groupBy(effects, ({ step }) => stepKey(step)).values()].flatMap((progress) =>
      [began, ready].map((timeOf): Schedule => {
        const latestFirst = [...progress, ...effects].reverse();
        const times = new Map(latestFirst.map(({ input, step }) => [input, timeOf(step)]));
        const at = (input: Input): Micros => times.get(input) ?? 0;
        const inputs = this.#merged(at).filter((input) => wanted.includes(input));
        return { inputs, times: inputs.map(at) };
      }),
    );
    return distinctBy(all, ({ times }) => times.map((at) => Math.floor(at / SECOND)).join());
  }

  /** One partition after the other, in both directions. These show which fields depend on the order. */
  extremes(): Input[][] {
    return [1, -1].map((direction) => this.#merged((_, partition) => direction * partition));
  }

  #merged(rankOf: (input: Input, partition: number) => number): Input[] {
    const ranked = this.#partitions.flatMap((inputs, partition) => {
      let rank = Number.MIN_SAFE_INTEGER;
      return inputs.map((input) => {
        // Other requests need the response to a login.
        if (!isSentOnce(this.#run, input)) rank = Math.max(rank, rankOf(input, partition));
        return { input, rank };
      });
    });
    return ranked.sort((a, b) => a.rank - b.rank).map(({ input }) => input);
  }
}
