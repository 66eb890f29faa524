/**
 * Records when a broker had used up the rate of a replication throttle. It counts the bytes that followers
 * append, which real brokers show too.
 */
import { THROTTLE_SIDES, type ThrottleSide } from "../../../model/kafka/config.ts";
import type { ThrottledReplicas } from "../../../model/kafka/topic-settings.ts";
import type { ClusterView } from "../../../observe/state/cluster-view.ts";
import type { Throttle } from "../../../observe/state/settings-view.ts";
import { type Micros, type Observers, SECOND } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import { LATE_FROM } from "../traffic/connection-log.ts";

/** The time that a broker needs to pay off its recent transfers at its rate. */
interface Debt {
  readonly from: Micros;
  to: Micros;
  readonly bytesPerSecond: number;
}

type Lists = { readonly at: Micros } & { readonly [Side in ThrottleSide]: ThrottledReplicas };

export class ThrottleUse {
  readonly #debts = { leader: new Map<number, Debt[]>(), follower: new Map<number, Debt[]>() };
  /** The throttled replicas, by topic. */
  readonly #lists = new Map<string, Lists[]>();

  constructor(world: { readonly observers: Observers; readonly now: Micros }, view: ClusterView) {
    const { settings } = view;
    let isCounting = false;
    settings.onChanged((topic) => {
      const at = world.now;
      if (topic !== undefined)
        listOf(this.#lists, topic).push({
          at,
          leader: settings.throttledReplicas(topic, "leader"),
          follower: settings.throttledReplicas(topic, "follower"),
        });
      else this.#endChanged(view, at);
      if (isCounting || !settings.hasThrottles) return;
      isCounting = true;
      world.observers.on("LogAppended", (appended, _node, time) => {
        if (appended.asLeader) return;
        const { broker, topic, partition, batch } = appended;
        const brokers = {
          follower: broker,
          leader: view.partition(topic, partition).replica(broker).leader,
        };
        for (const side of THROTTLE_SIDES) {
          const throttle = settings.throttleOn(brokers[side], side, appended);
          if (throttle !== null)
            charge(listOf(this.#debts[side], brokers[side]), throttle, batch.sizeInBytes, time);
        }
      });
    });
  }

  #endChanged({ settings }: ClusterView, at: Micros): void {
    for (const side of THROTTLE_SIDES) {
      for (const [broker, debts] of this.#debts[side]) {
        const last = debts.at(-1) as Debt;
        if (settings.throttledRate(broker, side) !== last.bytesPerSecond)
          last.to = Math.min(last.to, at);
      }
    }
  }

  /** Returns the throttled replicas of a topic over time. */
  listsOf(topic: string): readonly Lists[] {
    return this.#lists.get(topic) ?? [];
  }

  /** Returns the spans in which a broker had used up its rate. */
  debtsOf(broker: number, side: ThrottleSide): Debt[] {
    return (this.#debts[side].get(broker) ?? []).filter(isNoticeable);
  }
}

function isNoticeable({ from, to }: Debt): boolean {
  return to - from >= LATE_FROM;
}

function charge(debts: Debt[], throttle: Throttle, bytes: number, at: Micros): void {
  const { bytesPerSecond, windows, windowSeconds } = throttle;
  let last = debts.at(-1);
  if (last === undefined || last.to <= at) {
    if (last !== undefined && !isNoticeable(last)) debts.pop();
    debts.push((last = { from: at, to: at, bytesPerSecond }));
  }
  // The start of a batch that does not fit counts too, which at most doubles the bytes.
  const cost = Math.ceil((2 * bytes * SECOND) / bytesPerSecond);
  // Kafka forgets old samples. Twice their lifetime leaves room for a backoff and for the next transfer.
  last.to = Math.min(last.to + cost, at + 2 * (windows + 1) * windowSeconds * SECOND);
}
