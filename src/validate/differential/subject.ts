/**
 * A part of Kafka that decides alone, without threads, sockets or a cluster: the same steps go to the model
 * and to Kafka's own classes.
 */
import type { BrokerConfig } from "../../model/kafka/config.ts";
import type { ReplacedByVariant } from "../../model/variants/registry.ts";
import type { RandomStream } from "../../sim/index.ts";

/** One request. Its fields go to Kafka's side under their names; those that are false or absent do not. */
export interface RandomStep {
  readonly kind: string;
  /** No honest client sends it in this state. */
  readonly strange?: boolean;
}

/** The model's side, between two steps. */
export interface ModelSide<Step extends RandomStep = RandomStep> {
  decide(step: Step): string;
  state(): string;
  /** Something was left to chance on both sides: what follows cannot be compared. */
  readonly isOpen?: boolean;
}

/** A step before it meets a state. Its numbers are filled in when it is taken, so that others may go. */
export interface Drawn<Step extends RandomStep, Model> {
  on(model: Model): Step;
}

/** What a run is about, besides its steps: `elr=true`. */
export type Setup = { readonly [name: string]: string | number | boolean };

export interface Draws {
  readonly random: RandomStream;
  readonly setup: Setup;
  /** Whether requests that no honest client sends may be among them. */
  readonly strange: boolean;
}

export interface Subject<
  Step extends RandomStep = RandomStep,
  Model extends ModelSide<Step> = ModelSide<Step>,
> {
  readonly name: string;
  /** Kafka's classes. */
  readonly classes: string;
  /** The main class of Kafka's side; its sources are in `java/random/<name>`. */
  readonly main: string;
  /** Of each release, as on Maven Central, the folder there with what is its own; empty: nothing is. */
  readonly releases: { readonly [release: string]: string };
  /** Steps of a run, where it takes more than usual to get anywhere. */
  readonly runSteps?: number;
  setup(random: RandomStream, release: string): Setup;
  open(setup: Setup, config: Partial<BrokerConfig>, variant: ReplacedByVariant): Model;
  draw(draws: Draws): Drawn<Step, Model>;
}

/** As Kafka's side reads it. */
export function spell({ kind, strange: _, ...fields }: RandomStep): string {
  let text = kind;
  for (const [name, value] of Object.entries(fields)) {
    if (value !== undefined && value !== false) text += ` ${name}=${value}`;
  }
  return text;
}
