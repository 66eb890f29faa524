/** A real active controller fences only silent brokers, and elects preferred leaders. */
import { formatTime, MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import {
  isHeartbeatAccepted,
  isUnregistration,
  senderOf,
  wantsToLeave,
} from "../decode/controller-requests.ts";
import type { Report } from "../decode/probe-reports.ts";
import type { Message } from "../network/broker-traffic.ts";
import type { Chore } from "./chores.ts";
import type { NodeParts, NodeRules } from "./node-rules.ts";

export class ControllerRules implements NodeRules {
  readonly #parts: NodeParts;
  readonly #arrivals = new WeakMap<Message, Micros>();
  /** By broker: the arrival of its last heartbeat that has left it unfenced. */
  readonly #accepted = new Map<number, Micros>();
  /** The heartbeats accepted in this turn. A fencing appended now may have been decided earlier. */
  readonly #justAccepted = new Map<number, Micros>();
  /** The brokers that have asked to be fenced or to shut down, with the time of the last such request. */
  readonly #leaving = new Map<number, Micros>();
  #activeEpoch = -1;
  /** How many batches of its log have been examined. */
  #examined = 0;
  #hasUnregistered = false;
  /** Kafka suspends a periodic task for minutes after it has failed. */
  #hasTaskFailed = false;
  #runsTasks = false;

  constructor(parts: NodeParts) {
    this.#parts = parts;
  }

  reported(report: Report): void {
    if (report.kind !== "voter") return;
    const epoch = report.role === "leader" ? report.activeEpoch : -1;
    if (epoch === this.#activeEpoch) return;
    this.#activeEpoch = epoch;
    this.#setRunsTasks(false);
    this.#accepted.clear();
    this.#justAccepted.clear();
    this.#examined = this.#parts.shadow.view.quorum.voter(this.#parts.id).log.length;
  }

  logged(line: string): void {
    this.#hasTaskFailed ||= line.startsWith("ERROR ") && /PeriodicTask|fault/i.test(line);
  }

  served(message: Message, request?: Message): void {
    const { now } = this.#parts.clock;
    const broker = senderOf(message);
    if (broker >= 0) this.#parts.observe({ kind: "BrokerHeard", broker });
    if (message.type === "Envelope.request")
      this.#hasUnregistered ||= isUnregistration(message.bytes);
    else if (message.type === "BrokerHeartbeat.request") {
      this.#arrivals.set(message, now);
      if (wantsToLeave(message.bytes)) this.#leaving.set(broker, now);
    } else if (request?.type === "BrokerHeartbeat.request" && isHeartbeatAccepted(message.bytes)) {
      this.#justAccepted.set(senderOf(request), this.#arrivals.get(request) ?? 0);
    }
  }

  turnEnded(): void {
    if (this.#activeEpoch < 0) return;
    const { log } = this.#parts.shadow.view.quorum.voter(this.#parts.id);
    while (this.#examined < log.length) {
      const records = log[this.#examined++]?.records ?? [];
      this.#parts.observe({ kind: "MetadataDecided", records });
      for (const record of records) {
        if (record.type === "BrokerRegistrationChange" && record.fenced)
          this.#fenced(record.brokerId);
      }
    }
    for (const [broker, at] of this.#justAccepted) this.#accepted.set(broker, at);
    this.#justAccepted.clear();
    // Before 4.0, a new controller checks no session until it has had a heartbeat [BRK-11].
    const isInCharge = this.#parts.shadow.view.planes.inCharge !== "zookeeper";
    this.#setRunsTasks(this.#accepted.size > 0 && isInCharge && !this.#hasTaskFailed);
  }

  #setRunsTasks(isTracking: boolean): void {
    if (isTracking === this.#runsTasks) return;
    this.#runsTasks = isTracking;
    const { id, config, shadow, observe } = this.#parts;
    observe({ kind: "SessionsTracked", controller: id, config, isTracking });
    const records = shadow.view.quorum.voter(id).log.flatMap((batch) => batch.records);
    if (isTracking) observe({ kind: "MetadataDecided", records });
  }

  #fenced(broker: number): void {
    const { clock, config, caused } = this.#parts;
    const at = this.#accepted.get(broker);
    if (at === undefined || this.#hasUnregistered || (this.#leaving.get(broker) ?? -1) >= at)
      return;
    const isEarly = clock.now - at < 0.9 * config["broker.session.timeout.ms"] * MILLISECOND;
    caused(
      isEarly
        ? `fenced broker ${broker} only ${formatTime(clock.now - at)} after its heartbeat`
        : null,
    );
  }

  *chores(): Iterable<Chore> {
    const { id, config, shadow } = this.#parts;
    const { quorum, liveBrokers, topics } = shadow.view;
    if (!this.#runsTasks) return;
    const { log } = quorum.voter(id);
    const uncommitted = log.slice(quorum.committed.length).flatMap(({ records }) => records);
    if (quorum.leader?.id !== id || uncommitted.some(({ type }) => type !== "NoOp")) return;
    const lingerMs = config["controller.quorum.append.linger.ms"];
    if (!config["auto.leader.rebalance.enable"]) return;
    for (const { name, state, assignment } of [...topics.values()].flat()) {
      const preferred = assignment?.replicas[0] ?? -1;
      if (!state?.isr.includes(preferred) || state.leader < 0 || state.leader === preferred)
        continue;
      if (!liveBrokers.has(preferred)) continue;
      const omission = `elected the preferred leader of ${name} after epoch ${state.leaderEpoch}`;
      yield {
        omission,
        withinMs: config["leader.imbalance.check.interval.seconds"] * 1_000 + lingerMs,
      };
    }
  }
}
