/**
 * Known differences between the model and Kafka, and why each is accepted. A difference that users
 * could observe must be fixed in the model instead.
 */
import type { Difference } from "./difference.ts";

export interface KnownDifference {
  /** The name of the subject. */
  readonly subject: string;
  /** A release prefix, such as `4.` for all of 4.x. Empty matches every release. */
  readonly kafka: string;
  readonly why: string;
  is(difference: Difference): boolean;
}

/** Offsets that Kafka rounds to the start of a batch when it looks them up in the log. */
const ROUNDED = ["stable", "highWatermark"];

const numberOf = (name: string, state: string) =>
  Number(new RegExp(` ${name}=(-?\\d+)`).exec(state)?.[1]);

export const KNOWN_DIFFERENCES: readonly KnownDifference[] = [
  {
    subject: "controller",
    kafka: "4.",
    why: "Kafka's index of eligible replicas keeps cleared entries [ELR-7], so when a broker that was eligible twice registers, the same election is written twice; the leader and ISR are the same",
    is: ({ step, before, fields, model, kafka }) =>
      step.kind === "register" &&
      before.includes("eligibleLeaderReplicas=") &&
      model.answer === kafka.answer &&
      fields.join() === "leaderEpoch,partitionEpoch",
  },
  {
    subject: "log",
    kafka: "4.",
    why: "if the log starts inside a batch, Kafka rounds offsets derived from the log start down to that batch; nothing is readable either way",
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
    why: "if compaction has removed the batch at the last stable offset or the high watermark, Kafka rounds the offset up to the next batch or the log end; there are no records in between",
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
    why: "the model always keeps the last batch that it compacts, even if it is empty; Kafka sometimes drops it",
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
