/**
 * A KRaft broker sets aside each log that the first metadata after its restart does not assign to it
 * [MET-11].
 */
import { defineCause, LACKS } from "../cause.ts";
import { Replicas } from "../shared/replicas.ts";

export const LOG_TAKEN_FOR_STRAY = defineCause({
  name: "log-taken-for-stray",
  clause: "K-20",
  reason: "a broker went back to old metadata and discarded records that it still needed",
  fact: "a broker lost metadata in a power loss, and before it had caught up, it removed the log of one of its replicas or truncated it for a former leader",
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
    needs: { features: { kraft: true } },
  },
  watch({ use, waive }) {
    use(Replicas).discarded.listen((partition, lost, isUnconfirmedForm) => {
      const { broker, at, from, to, epochs, cause: because } = lost;
      const records = { partition, from, to, epochs, brokers: [broker] };
      waive({ at, because, ...records, untilInSync: true, isUnconfirmedForm });
    });
  },
});
