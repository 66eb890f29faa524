/** Installs a user's variant in the small partition, through the adapters that a trial uses. */
import type { KafkaDecisions } from "../../../model/kafka/decisions.ts";
import { kafkaDecisions } from "../../../model/kafka/releases.ts";
import type { Possible } from "../../../model/variants/custom/adapter.ts";
import { replacedTables } from "../../../model/variants/custom/adapters.ts";
import type { EpochEnd } from "../../../model/variants/custom/decisions.ts";
import { type CheckedDecision, checkedDecisions } from "../../../trial/variant/checked-decision.ts";
import { type Claim, nowOf } from "./claim.ts";

/** The inputs of decisions that have one value in the whole search, or few. */
const UNVARIED = ["rack", "racks", "lagMs", "topic", "partition", "isReadCommitted"] as const;
export type UnvariedInput = (typeof UNVARIED)[number];

export class VariantTables {
  readonly decisions: KafkaDecisions;
  /** The variant's decisions, with how often each was called and how often it differed. */
  readonly replaced: readonly CheckedDecision[];
  readonly assumptions = new Set<string>();
  readonly inputsRead = new Set<UnvariedInput>();
  #isDeciding = false;

  constructor(claim: Claim, logEndOf: (broker: number) => EpochEnd) {
    const { broker: config, variant, racks } = claim;
    this.replaced = variant === null ? [] : checkedDecisions(this.#watched(variant));
    const kafka = kafkaDecisions(config, {});
    const tables = this.replaced.map((checked) => ({
      decision: checked.decision,
      context: {
        kafka,
        config,
        decide: (input: object, ofKafka: unknown, possible: Possible) =>
          checked.decide(this.#watch(input), ofKafka, possible) as never,
        now: () => nowOf(claim),
        rackOf: (broker: number) => racks[broker - 1] ?? null,
        assume: (assumption: string) => this.assumptions.add(assumption),
        logEndOf: (_topic: string, _partition: number, broker: number) => logEndOf(broker),
      },
    }));
    this.decisions = kafkaDecisions(config, replacedTables(tables));
  }

  /** Only the variant's own reads count, and not those that freeze or print an input. */
  #watched(located: NonNullable<Claim["variant"]>): NonNullable<Claim["variant"]> {
    const entries = Object.entries(located.variant).map(([name, rule]) => {
      if (typeof rule !== "function") return [name, rule];
      const watched = (input: object, kafka: () => unknown): unknown => {
        this.#isDeciding = true;
        try {
          return rule(input, kafka);
        } finally {
          this.#isDeciding = false;
        }
      };
      return [name, watched];
    });
    return { ...located, variant: Object.fromEntries(entries) };
  }

  #watch(input: object): object {
    const { replicas = [] } = input as { replicas?: readonly unknown[] };
    for (const part of [input, ...replicas]) {
      if (typeof part !== "object" || part === null) continue;
      for (const name of UNVARIED) {
        if (name in part && !this.inputsRead.has(name)) this.#watchField(part, name);
      }
    }
    return input;
  }

  #watchField(part: object, name: UnvariedInput): void {
    const value: unknown = Reflect.get(part, name);
    const get = (): unknown => {
      if (this.#isDeciding) this.inputsRead.add(name);
      return value;
    };
    Object.defineProperty(part, name, { get });
  }
}
