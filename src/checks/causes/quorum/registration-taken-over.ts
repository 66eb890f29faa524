/** The displaced broker keeps sending heartbeats that are rejected, until it is restarted [BRK-7]. */
import { defineCause, type Micros, STALLED, time, type Waiver } from "../cause.ts";

export const REGISTRATION_TAKEN_OVER = defineCause({
  name: "registration-taken-over",
  clause: "K-19",
  reason: "a delayed registration displaced a running broker",
  fact: "a delayed registration from a broker's previous incarnation displaced the running one, which does not register again",
  reach: "the cluster, until that broker restarts",
  waives: [...STALLED, "BrokersComeAndGo"],
  bug: {
    summary:
      "A delayed registration from a broker's previous incarnation displaces the running one, which never registers again.",
    versions: { on: ["3.9", "4.4"], with: "KRaft" },
    harm: "keeps a broker from registering",
    evidence: "real",
    command: "trial compare registration-taken-over --kafka 4.4",
    needs: { features: { kraft: true } },
  },
  watch({ observers, shadow, waive }) {
    const { view } = shadow;
    /** By node: its current incarnation. */
    const starts = new Map<number, number>();
    /** By broker: the incarnation of its running process. */
    const present = new Map<number, number>();
    const open = new Map<number, Waiver>();
    const over = (broker: number, at: Micros) => {
      const waiver = open.get(broker);
      waiver?.close(at);
      open.delete(broker);
    };
    observers.on("NodeStarted", ({ incarnation }, node) => {
      starts.set(node, incarnation);
    });
    observers.on("BrokerStarting", ({ broker }, node, at) => {
      present.set(broker, starts.get(node) ?? 0);
      over(broker, at);
    });
    view.quorum.onCommitted(({ records }, at) => {
      for (const record of records) {
        if (record.type !== "RegisterBroker") continue;
        const { brokerId, incarnationId } = record;
        over(brokerId, at);
        if (incarnationId.endsWith(`-${present.get(brokerId)}`)) continue;
        const because =
          `a delayed registration from a previous incarnation of broker ${brokerId} was committed at ${time(at)}, ` +
          "so the controller rejects the running one";
        open.set(brokerId, waive({ at, because }));
      }
    });
  },
});
