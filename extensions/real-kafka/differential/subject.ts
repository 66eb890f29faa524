/**
 * A subject is a part of Kafka that can run in isolation, without threads, sockets or a cluster.
 * The same steps are sent to the model and to Kafka's own classes.
 */
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import type { ReplacedByVariant } from "../../../src/model/variants/registry.ts";
import type { RandomStream } from "../../../src/sim/index.ts";

/** One request. Its fields are sent to Kafka's side by name, except those that are false or absent. */
export interface RandomStep {
  readonly kind: string;
  /** A well-behaved client would not send this in the current state. */
  readonly strange?: boolean;
}

/** The model's side of a comparison. */
export interface ModelSide<Step extends RandomStep = RandomStep> {
  decide(step: Step): string;
  state(): string;
  /** True once both sides have made a random choice, after which they cannot be compared. */
  readonly isOpen?: boolean;
}

/**
 * A generated step that is resolved against the state when it runs, so that earlier steps can be
 * removed.
 */
export interface Drawn<Step extends RandomStep, Model> {
  on(model: Model): Step;
}

/** A run's parameters, such as `elr=true`. */
export type Setup = { readonly [name: string]: string | number | boolean };

export interface Draws {
  readonly random: RandomStream;
  readonly setup: Setup;
  /** Whether to include requests that a well-behaved client would not send. */
  readonly strange: boolean;
}

export interface Subject<
  Step extends RandomStep = RandomStep,
  Model extends ModelSide<Step> = ModelSide<Step>,
> {
  readonly name: string;
  /** The Kafka classes under test. */
  readonly classes: string;
  /** The main class of Kafka's side. Its sources are in `java/<name>`. */
  readonly main: string;
  /**
   * Maps each Maven Central release to the subfolder with its release-specific sources, or to "" if
   * there are none.
   */
  readonly releases: { readonly [release: string]: string };
  /** Steps per run, for subjects that need more than the default. */
  readonly runSteps?: number;
  setup(random: RandomStream, release: string): Setup;
  open(setup: Setup, config: Partial<BrokerConfig>, variant: ReplacedByVariant): Model;
  draw(draws: Draws): Drawn<Step, Model>;
}

/** Serializes a step for Kafka's side. */
export function spell({ kind, strange: _, ...fields }: RandomStep): string {
  let text = kind;
  for (const [name, value] of Object.entries(fields)) {
    if (value !== undefined && value !== false) text += ` ${name}=${value}`;
  }
  return text;
}
