/** A replica that a replication throttle keeps behind (KIP-73). */
import type { ThrottleSide } from "../../../model/kafka/config.ts";
import type { Context, Micros, PartitionShadow } from "../cause.ts";
import { defineCause, getOrCreate, SECOND } from "../cause.ts";
import { SLOW_FOLLOWERS, waiveSlowFollowers } from "../shared/slow-followers.ts";

/** A leader's responses count even without records, and can use up a rate below this by themselves. */
const EMPTY_RESPONSE_RATE = 1_000;
/** About what a response with one empty partition counts. */
const EMPTY_RESPONSE_BYTES = 75;

export const THROTTLED = defineCause({
  name: "throttled",
  clause: "C-31",
  reason: "a replication throttle keeps a replica behind",
  fact: "every replica outside the ISR follows the leader, it or its leader is listed as throttled and has a rate, and that broker has recently used up its rate",
  reach:
    "the convergence of that partition, for as long as all of that is true, and its writes and reads if records that the whole ISR has are still above the high watermark, or the ISR is too small for the marker of an open transaction",
  remedies: ["no-throttle"],
  waives: SLOW_FOLLOWERS,
  watch(context) {
    const { observers, shadow, use } = context;
    const budgets = use(Budgets);
    const { settings } = shadow.view;
    let isOpen = false;
    settings.onChanged(() => {
      if (isOpen || !settings.hasThrottles) return;
      isOpen = true;
      observers.on("LogAppended", ({ asLeader, broker, topic, partition, batch }, _node, at) => {
        if (!asLeader)
          budgets.copied(shadow.partition(topic, partition), broker, batch.sizeInBytes, at);
      });
      waiveSlowFollowers(context, (...follower) => budgets.whyHeld(...follower));
    });
  },
});

/** Counts the bytes that followers have appended, so that no broker excuses itself. */
class Budgets {
  readonly #context: Context;
  /** By side and broker: the bytes in each second of the trial. */
  readonly #bytes = new Map<string, Map<number, number>>();
  /** Kafka measures the rates on the wall clock. */
  #hasClockFault = false;

  constructor(context: Context) {
    this.#context = context;
    context.observers.on("FaultStarted", ({ fault }) => {
      this.#hasClockFault ||= context.effectsOf(fault).clock?.shift !== undefined;
    });
  }

  copied(partition: PartitionShadow, follower: number, bytes: number, at: Micros): void {
    for (const [side, broker] of sidesOf(partition, follower)) {
      if (this.#context.shadow.view.settings.throttleOn(broker, side, partition) === null) continue;
      const seconds = getOrCreate(
        this.#bytes,
        `${side} ${broker}`,
        () => new Map<number, number>(),
      );
      const second = Math.floor(at / SECOND);
      seconds.set(second, (seconds.get(second) ?? 0) + bytes);
    }
  }

  whyHeld(partition: PartitionShadow, follower: number, at: Micros): string | null {
    const throttles = sidesOf(partition, follower).flatMap(([side, broker]) => {
      const throttle = this.#context.shadow.view.settings.throttleOn(broker, side, partition);
      return throttle === null ? [] : { side, broker, ...throttle };
    });
    // The lowest rate is the first one to raise.
    throttles.sort((a, b) => a.bytesPerSecond - b.bytesPerSecond);
    for (const { side, broker, bytesPerSecond, windowSeconds, windows } of throttles) {
      // Twice the time for which samples are kept leaves room for a backoff and for the next transfer.
      const since = at / SECOND - 2 * (windows + 1) * windowSeconds;
      const recent = [...(this.#bytes.get(`${side} ${broker}`) ?? [])].filter(
        ([second]) => second >= since,
      );
      // Kafka divides by the age of its oldest sample.
      const age = at / SECOND - (recent[0]?.[0] ?? since) - windowSeconds;
      const seconds = Math.min(Math.max(age, windowSeconds), windows * windowSeconds);
      // The start of a batch that does not fit counts too, which at most doubles the bytes.
      const copyRate = recent.reduce((sum, [, bytes]) => sum + 2 * bytes, 0) / seconds;
      const emptyRate = side === "leader" ? this.#emptyRateOf(broker) : 0;
      if (copyRate + emptyRate > bytesPerSecond || this.#hasClockFault)
        return `broker ${follower} copies ${partition.name} under a ${side} throttle of ${bytesPerSecond} bytes per second on broker ${broker}`;
    }
    return null;
  }

  /** Without a fetch session, even an idle follower gets all of its partitions in every response. */
  #emptyRateOf(leader: number): number {
    const { partitions, view } = this.#context.shadow;
    let rate = 0;
    for (const partition of partitions) {
      if (view.settings.throttleOn(leader, "leader", partition) === null) continue;
      for (const replica of partition.replicas) {
        if (replica?.role !== "follower" || replica.leader !== leader) continue;
        const wait = view.settings.propertiesOf(replica.broker)?.["replica.fetch.wait.max.ms"];
        if (wait !== undefined) rate += (EMPTY_RESPONSE_BYTES * 1_000) / Math.max(wait, 1);
      }
    }
    return Math.max(rate, EMPTY_RESPONSE_RATE);
  }
}

function sidesOf(partition: PartitionShadow, follower: number): [ThrottleSide, number][] {
  return [
    ["follower", follower],
    ["leader", partition.replica(follower).leader],
  ];
}
