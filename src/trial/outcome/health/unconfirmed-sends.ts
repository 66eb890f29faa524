/** With `acks=0`, a send succeeds at once. This extends its latency until its bytes have left the producer. */
import { brokerName } from "../../../observe/state/roles.ts";
import { type Micros, SECOND, type World } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import type { LoadMeter } from "../../../workloads/load-meter.ts";
import type { ClusterWatch } from "./cluster-watch.ts";

/** A record that was sent this long before a request began to wait was in an earlier request. */
const SAME_REQUEST: Micros = SECOND;

/** A record is in the first request to its leader that follows it. */
export function watchUnconfirmedSends(world: World, watch: ClusterWatch, meter: LoadMeter): void {
  /** By producer and broker, oldest first. */
  const waiting = new Map<string, number[]>();
  world.observers.onStep("MessageWaited", ({ to, type, since, hasLeft }, node, at) => {
    if (type !== "Produce.request") return;
    for (const { index, producer } of meter.unconfirmed.splice(0)) {
      const sentAt = meter.endedAt[index] as Micros;
      const states = watch.statesOf(meter.partition[index] as string);
      const state = states.findLast((one) => one.at <= sentAt && one.leader >= 0);
      if (state) listOf(waiting, `${producer} ${brokerName(state.leader)}`).push(index);
    }
    const records = waiting.get(`${world.node(node).name} ${world.node(to).name}`) ?? [];
    const later = records.findIndex((index) => (meter.endedAt[index] as Micros) > since);
    for (const index of records.splice(0, later < 0 ? records.length : later)) {
      if (since - (meter.endedAt[index] as Micros) < SAME_REQUEST)
        meter.ended(index, hasLeft ? "acknowledged" : "failed", at);
    }
  });
}
