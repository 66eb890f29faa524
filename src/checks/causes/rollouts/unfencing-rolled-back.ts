/**
 * A new active controller starts to track heartbeats before it aborts its predecessor's copy. If that copy
 * took in a broker's unfencing, the metadata then has the broker as fenced, and the heartbeats as unfenced.
 */
import { markerOf } from "../../../observe/state/metadata-transactions.ts";
import { defineCause, recoveryTime, STALLED, time, type Waiver } from "../cause.ts";

export const UNFENCING_ROLLED_BACK = defineCause({
  name: "unfencing-rolled-back",
  clause: "C-66",
  reason: "an aborted copy of the metadata undid a broker's unfencing",
  fact: "a broker was unfenced while the metadata was being copied, and the next controller aborted that copy",
  reach:
    "the partitions that have a replica on that broker, until it is unfenced, registers again or gets another controller",
  waives: STALLED,
  bug: {
    summary:
      "If the controller fails during a migration's copy, a broker that was unfenced meanwhile stays fenced, and gets no more metadata.",
    versions: { on: ["3.9"], with: "a migration" },
    harm: "leaves partitions unusable",
    evidence: "real",
    scenario: "docs/finds/unfencing-rolled-back.yaml",
    command: "trial run unfencing-rolled-back --seed 1 --real",
    needs: { has: ["migration"] },
    isOnlyReal: true,
  },
  watch({ shadow, facts, waive }) {
    /** The brokers that the open transaction has unfenced, or null if no transaction is open. */
    let unfenced: Set<number> | null = null;
    const open = new Map<number, Waiver>();
    const rolledBack = (broker: number, at: number): void => {
      const because = `broker ${broker} was unfenced during a copy of the metadata, which was aborted at ${time(at)}`;
      const waiver = waive({
        at,
        because,
        isReached: (partition) => partition?.assigned?.includes(broker) ?? true,
      });
      open.set(broker, waiver);
    };
    shadow.view.quorum.onCommitted(({ records }, at) => {
      for (const record of records) {
        const marker = markerOf(record);
        if (marker === "abort") for (const broker of unfenced ?? []) rolledBack(broker, at);
        if (marker !== undefined) unfenced = marker === "begin" ? new Set() : null;
        if (record.type === "LeaderChange")
          for (const waiver of open.values()) waiver.close(at + recoveryTime(facts));
        if (record.type !== "RegisterBroker" && record.type !== "BrokerRegistrationChange")
          continue;
        open.get(record.brokerId)?.close(at + recoveryTime(facts));
        if (record.fenced === false) unfenced?.add(record.brokerId);
        else if (record.fenced) unfenced?.delete(record.brokerId);
      }
    });
  },
});
