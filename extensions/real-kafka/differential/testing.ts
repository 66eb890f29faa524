/** Runs only the model's side, without Java, for regression tests of differences that were found. */
import {
  brokerDefaultsOf,
  findRelease,
  type KafkaRelease,
} from "../../../src/scenario/cluster/kafka-release.ts";
import type { ModelSide, RandomStep, Setup, Subject } from "./subject.ts";

/** `ask` runs steps and returns the response to the last one. */
export function modelOf<Step extends RandomStep, Model extends ModelSide<Step>>(
  subject: Subject<Step, Model>,
  kafka: string,
  setup: Setup,
) {
  const config = brokerDefaultsOf({ release: findRelease(kafka) as KafkaRelease, from: null });
  const model = subject.open(setup, config, {});
  return { model, ask: (...steps: Step[]) => steps.map((step) => model.decide(step)).at(-1) };
}
