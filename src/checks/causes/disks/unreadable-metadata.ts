/** A controller exits if it cannot load its metadata log, but a broker logs that and skips the batch. */
import { defineCause, type Micros, STALLED, time, type Waiver } from "../cause.ts";

export const UNREADABLE_METADATA = defineCause({
  name: "unreadable-metadata",
  clause: "K-1",
  reason: "a disk corrupted a broker's copy of the metadata log",
  fact: "bit rot hit a real broker's copy of the metadata log, and the broker runs without the records that it could not load",
  reach: "the partitions that have a replica on that broker, until it restarts",
  waives: STALLED,
  watch({ observers, shadow, waive }) {
    /** By node. */
    const [corrupted, open] = [new Map<number, Micros>(), new Map<number, Waiver>()];
    observers.onStep("MetadataLogCorrupted", (_, node, at) => void corrupted.set(node, at));
    observers.onStep("MetadataLoadFailed", (_, node, at) => {
      const since = corrupted.get(node);
      const [broker] = [...shadow.nodes].find(([, own]) => own === node) ?? [];
      if (since === undefined || broker === undefined || open.has(node)) return;
      const because = `the disk of broker ${broker} corrupted its metadata log at ${time(since)}, and it skipped a batch at ${time(at)}`;
      const waiver = waive({
        at,
        because,
        isReached: (partition) => partition?.assigned?.includes(broker) ?? true,
      });
      open.set(node, waiver);
    });
    observers.on("NodeStarted", (_, node, at) => {
      open.get(node)?.close(at);
      open.delete(node);
    });
  },
});
