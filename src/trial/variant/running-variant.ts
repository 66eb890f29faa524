/** Installs a user's variant in one trial's processes, and records where it differs from Kafka. */
import type { Cluster } from "../../cluster/cluster.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import { kafkaDecisions } from "../../model/kafka/releases.ts";
import type {
  AdapterContext,
  DecisionName,
  Possible,
} from "../../model/variants/custom/adapter.ts";
import { replacedTables } from "../../model/variants/custom/adapters.ts";
import type { EpochEnd, LogInput } from "../../model/variants/custom/decisions.ts";
import type { ReplacedByVariant } from "../../model/variants/registry.ts";
import type { Micros, ProcessContext } from "../../sim/index.ts";
import type { OptionsOf } from "../options.ts";
import { type BoldMoment, riskOf } from "./bold-moments.ts";
import { type CheckedDecision, checkedDecisions } from "./checked-decision.ts";
import { isVariantPath } from "./names.ts";
import { type LocatedVariant, VariantError, validateVariant } from "./variant.ts";

/** One call in which the variant did not return Kafka's result. */
export interface Departure {
  readonly at: Micros;
  readonly node: string;
  readonly decision: DecisionName;
  /** Null if the decision's input names no partition. */
  readonly partition: string | null;
  readonly result: unknown;
  readonly ofKafka: unknown;
}

export class RunningVariant {
  readonly located: LocatedVariant;
  readonly decisions: readonly CheckedDecision[];
  readonly departures: Departure[] = [];
  readonly boldMoments: BoldMoment[] = [];
  readonly assumptions = new Set<string>();
  readonly replaced: ReplacedByVariant = {
    inProcess: (process, config) => this.#tablesOf(process, config),
  };
  readonly #cluster: () => Cluster;
  #racks: ReadonlyMap<number, string | null> | null = null;

  /** Returns null unless the trial has a user's variant. Throws VariantError. */
  static of(options: OptionsOf<never>, cluster: () => Cluster): RunningVariant | null {
    const { variant, extensions = [] } = options;
    if (variant == null || (typeof variant === "string" && !isVariantPath(variant))) return null;
    if (typeof variant !== "string") validateVariant(variant);
    const fail = (message: string): never => {
      throw new VariantError(
        typeof variant === "string" ? variant : `variant ${variant.name}`,
        null,
        "",
        message,
      );
    };
    if (options.cluster !== undefined) fail("changes the model, so it cannot run on real Kafka");
    if (options.outside !== undefined)
      fail("cannot be served, because it is judged by repeating the trial");
    if (options.invariants === false) fail("cannot run without invariants");
    const located = extensions
      .find((extension) => extension.locateVariant)
      ?.locateVariant?.(variant);
    if (located !== undefined) return new RunningVariant(located, cluster);
    if (typeof variant === "string")
      return fail('cannot be loaded here. Use the "trial" command to run it');
    return new RunningVariant({ variant, file: null }, cluster);
  }

  private constructor(located: LocatedVariant, cluster: () => Cluster) {
    this.located = located;
    this.#cluster = cluster;
    this.decisions = checkedDecisions(located);
  }

  /** Until it has, the trial is Kafka's own. */
  get hasDiffered(): boolean {
    return this.departures.length > 0;
  }

  #tablesOf(process: ProcessContext, config: BrokerConfig): ReplacedByVariant {
    const kafka = kafkaDecisions(config, {});
    const replaced = this.decisions.map((checked) => {
      const context: AdapterContext<never> = {
        kafka,
        config,
        now: () => process.now(),
        decide: (input, ofKafka, possible) =>
          this.#decide(checked, process, input, ofKafka, possible) as never,
        rackOf: (broker) => this.#rackOf(broker),
        logEndOf: (topic, partition, broker) => this.#logEndOf(topic, partition, broker),
        assume: (assumption) => this.assumptions.add(assumption),
      };
      return { decision: checked.decision, context };
    });
    return replacedTables(replaced);
  }

  #decide(
    checked: CheckedDecision,
    process: ProcessContext,
    input: Partial<LogInput>,
    ofKafka: unknown,
    possible: Possible,
  ): unknown {
    const result = checked.decide(input, ofKafka, possible);
    if (result === ofKafka) return result;
    const { decision } = checked;
    const partition = input.topic === undefined ? null : `${input.topic}-${input.partition}`;
    const moment = { at: process.kernel.now, node: process.name, partition };
    this.departures.push({ ...moment, decision, result, ofKafka });
    const risk = riskOf(decision, input, result, ofKafka);
    if (risk !== null) this.boldMoments.push({ ...moment, risk });
    return result;
  }

  #rackOf(broker: number): string | null {
    this.#racks ??= new Map(
      this.#cluster().brokers.map(({ name, rack }) => [Number(name.slice(1)), rack]),
    );
    return this.#racks.get(broker) ?? null;
  }

  #logEndOf(topic: string, partition: number, broker: number): EpochEnd {
    const replicas = this.#cluster().invariants?.shadow.partitionsOf(topic)[partition]?.replicas;
    const log = replicas?.find((replica) => replica?.broker === broker)?.log;
    return {
      epoch: log?.batchAt(log.end - 1)?.partitionLeaderEpoch ?? -1,
      endOffset: log?.end ?? 0,
    };
  }
}
