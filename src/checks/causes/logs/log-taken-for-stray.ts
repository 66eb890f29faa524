/**
 * A KRaft broker sets aside each log that the first metadata after its restart does not assign to it
 * [MET-11].
 */
import { defineCause, LACKS, usesKRaft } from "../cause.ts";
import { Replicas } from "../shared/replicas.ts";

export const LOG_TAKEN_FOR_STRAY = defineCause({
  name: "log-taken-for-stray",
  clause: "K-20",
  reason: "a broker went back to old metadata and discarded a log that it still needed",
  fact: "a broker lost metadata in a power loss, and removed the log of one of its replicas before it had caught up",
  reach:
    "what that replica lacks of the records committed until then, until all replicas are in sync",
  remedies: ["three-replicas", "two-in-sync"],
  waives: LACKS,
  bug: {
    summary:
      "A broker that has lost its copy of the metadata log acts on an older snapshot, and discards the flushed logs of newer topics as strays.",
    versions: { on: ["3.9", "4.4"], with: "KRaft" },
    harm: "loses acknowledged records",
    evidence: "real",
    command: "trial compare log-taken-for-stray",
    affects: usesKRaft,
  },
  watch({ use, waive }) {
    use(Replicas).discarded.listen((partition, { broker, at, to, epochs, cause: because }) => {
      waive({ at, because, partition, to, epochs, brokers: [broker], untilInSync: true });
    });
  },
});
