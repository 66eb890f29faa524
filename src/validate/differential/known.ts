/**
 * Where the model is known not to be Kafka, and why that is left so. What a user can meet does not belong
 * here: it is fixed in the model.
 */
import type { Difference } from "./difference.ts";

export interface KnownDifference {
  /** The name of the subject. */
  readonly subject: string;
  /** Releases begin so: `4.` for all of 4.x; empty for all. */
  readonly kafka: string;
  readonly why: string;
  is(difference: Difference): boolean;
}

/** Offsets that Kafka looks up in the log, where it finds the beginning of a batch. */
const ROUNDED = ["stable", "highWatermark"];

const numberOf = (name: string, state: string) =>
  Number(new RegExp(` ${name}=(-?\\d+)`).exec(state)?.[1]);

export const KNOWN_DIFFERENCES: readonly KnownDifference[] = [
  {
    subject: "controller",
    kafka: "4.",
    why: "Kafka's index of eligible replicas keeps what was cleared [ELR-7], so a broker that was eligible twice has the same election written twice when it registers; leader and ISR are the same",
    is: ({ step, before, fields, model, kafka }) =>
      step.kind === "register" &&
      before.includes("eligibleLeaderReplicas=") &&
      model.answer === kafka.answer &&
      fields.join() === "leaderEpoch,partitionEpoch",
  },
  {
    subject: "log",
    kafka: "4.",
    why: "where the log starts inside a batch, Kafka rounds the offsets that rest on its start down to that batch; nothing is readable either way",
    is: ({ fields, kafka }) =>
      fields.length > 0 &&
      fields.every(
        (name) =>
          ROUNDED.includes(name) && numberOf(name, kafka.state) < numberOf("start", kafka.state),
      ),
  },
  {
    subject: "log",
    kafka: "",
    why: "where compaction has removed the batch at the last stable offset or the high watermark, Kafka rounds it up to the next batch or the log end; no record lies between",
    is: ({ setup, fields, model, kafka }) =>
      setup["policy"] !== "delete" &&
      fields.length > 0 &&
      fields.every((name) => {
        const compactedTo = Number(
          / segments=\d+,(\d+)/.exec(model.state)?.[1] ?? numberOf("end", model.state),
        );
        const offset = numberOf(name, kafka.state);
        return (
          ROUNDED.includes(name) && offset > numberOf(name, model.state) && offset <= compactedTo
        );
      }),
  },
  {
    subject: "log",
    kafka: "",
    why: "the model always keeps the last batch that it compacts, even without records; Kafka drops some of those",
    is: ({ model, kafka }) =>
      numberOf("to", kafka.answer) === numberOf("to", model.answer) &&
      numberOf("batchesTo", kafka.answer) < numberOf("batchesTo", model.answer),
  },
];

export function knownAs(
  difference: Difference,
  subject: string,
  release: string,
): KnownDifference | null {
  const known = KNOWN_DIFFERENCES.find(
    (one) => one.subject === subject && release.startsWith(one.kafka) && one.is(difference),
  );
  return known ?? null;
}
