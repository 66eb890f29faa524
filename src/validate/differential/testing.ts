/** For tests of what the comparison has shown: the model's side alone, which needs no Java. */
import { brokerDefaultsOf, findRelease, type KafkaRelease } from "../../scenario/kafka-release.ts";
import type { ModelSide, RandomStep, Setup, Subject } from "./subject.ts";

/** `ask` takes steps, and gives the answer to the last one. */
export function modelOf<Step extends RandomStep, Model extends ModelSide<Step>>(
  subject: Subject<Step, Model>,
  kafka: string,
  setup: Setup,
) {
  const config = brokerDefaultsOf({ release: findRelease(kafka) as KafkaRelease, from: null });
  const model = subject.open(setup, config, {});
  return { model, ask: (...steps: Step[]) => steps.map((step) => model.decide(step)).at(-1) };
}
