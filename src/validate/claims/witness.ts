/** What looks for a fact of a run, in place of a check that would complain about it. */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { Trial } from "../../trial/trial.ts";

/** Listens to a trial from its begin; answers at its end, with what it saw in words, or null. */
export type Witness = (trial: Trial) => (result: TrialResult) => string | null;

/** Watches what brokers and controllers state; keeps the first words that `see` returns. */
export function firstSeen(
  see: (fact: KafkaObservation, at: number, trial: Trial) => string | null,
): Witness {
  return (trial) => {
    let found: string | null = null;
    trial.world.observers.onAny((observation, _, at) => {
      found ??= see(observation as KafkaObservation, at, trial);
    });
    return () => found;
  };
}

export const seconds = (micros: number): string => `${(micros / 1_000_000).toFixed(3)} s`;

/** A write with acks=all was answered with success. */
export function acknowledged(fact: KafkaObservation): boolean {
  return fact.kind === "ProduceAnswered" && fact.acks === -1 && fact.errorCode === 0;
}
