/** Kafka 4.0.0 bumps the epoch to fence a producer, and again for the abort of version 2 [TV2-13]. */
import { defineCause, time } from "../cause.ts";

export const EPOCH_BUMPED_TWICE = defineCause({
  name: "epoch-bumped-twice",
  clause: "C-57",
  reason: "a coordinator bumped a fenced producer's epoch twice",
  fact: "a coordinator fenced a producer with an open transaction, and bumped the epoch again for the abort",
  reach: "that one transition",
  remedies: ["newer-release"],
  waives: ["TransactionsFenced"],
  bug: {
    summary:
      "A coordinator that fences a producer with an open transaction bumps its epoch twice, which overflows at the last epoch.",
    versions: "4.0.0",
    harm: "blocks a transactional ID at its last epoch",
    scenario: "docs/finds/epoch-bumped-twice.yaml",
    evidence: "upstream",
    ticket: "KAFKA-19367",
    command: "trial run epoch-bumped-twice --seed 1 --real --kafka 4.0",
    needs: { features: { fenceBumpsTwice: true, transactionsV2: true }, has: ["transactions"] },
  },
  watch({ observers, waive }) {
    /** By broker and transactional ID. */
    const logged = new Map<string, { producerEpoch: number; state: string }>();
    observers.on("TransactionsLoaded", ({ broker, transactions }) => {
      for (const one of transactions) logged.set(`${broker} ${one.transactionalId}`, one);
    });
    observers.on("TransactionChanged", (o, _node, at) => {
      const { broker, transactionalId, to: state, producerEpoch } = o;
      const before = logged.get(`${broker} ${transactionalId}`);
      logged.set(`${broker} ${transactionalId}`, { state, producerEpoch });
      if (before?.state !== "Ongoing" || state !== "PrepareAbort") return;
      if (producerEpoch !== before.producerEpoch + 2) return;
      const because =
        `broker ${broker} fenced ${transactionalId} and aborted its transaction at ${time(at)}, which moved ` +
        `its epoch from ${before.producerEpoch} to ${producerEpoch}`;
      waive({ at, because, until: at });
    });
  },
});
