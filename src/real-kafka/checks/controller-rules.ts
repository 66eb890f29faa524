/** A real active controller fences exactly the silent brokers, and elects preferred leaders. */
import { formatTime, MILLISECOND, type Micros } from "../../sim/index.ts";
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
  /** By broker: when its last request arrived, and its last heartbeat that has left it unfenced. */
  readonly #heard = new Map<number, Micros>();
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

  constructor(parts: NodeParts) {
    this.#parts = parts;
  }

  reported(report: Report): void {
    if (report.kind !== "voter") return;
    const epoch = report.role === "leader" ? report.activeEpoch : -1;
    if (epoch === this.#activeEpoch) return;
    this.#activeEpoch = epoch;
    this.#accepted.clear();
    this.#justAccepted.clear();
    this.#examined = this.#parts.shadow.view.quorum.voter(this.#parts.id).log.length;
  }

  logged(line: string): void {
    this.#hasTaskFailed ||= line.startsWith("ERROR ") && /PeriodicTask|fault/i.test(line);
  }

  served(message: Message, request?: Message): void {
    const { now } = this.#parts.clock;
    if (message.type === "Envelope.request")
      this.#hasUnregistered ||= isUnregistration(message.bytes);
    else if (message.type === "BrokerRegistration.request") this.#heard.set(senderOf(message), now);
    else if (message.type === "BrokerHeartbeat.request") {
      this.#arrivals.set(message, now);
      this.#heard.set(senderOf(message), now);
      if (wantsToLeave(message.bytes)) this.#leaving.set(senderOf(message), now);
    } else if (request?.type === "BrokerHeartbeat.request" && isHeartbeatAccepted(message.bytes)) {
      this.#justAccepted.set(senderOf(request), this.#arrivals.get(request) ?? 0);
    }
  }

  turnEnded(): void {
    if (this.#activeEpoch < 0) return;
    const { log } = this.#parts.shadow.view.quorum.voter(this.#parts.id);
    while (this.#examined < log.length) {
      for (const record of log[this.#examined++]?.records ?? []) {
        if (record.type === "BrokerRegistrationChange" && record.fenced)
          this.#fenced(record.brokerId);
      }
    }
    for (const [broker, at] of this.#justAccepted) this.#accepted.set(broker, at);
    this.#justAccepted.clear();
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
    // Before 4.0, a new controller checks no session until it has had a heartbeat [BRK-11].
    if (this.#activeEpoch < 0 || this.#accepted.size === 0 || this.#hasTaskFailed) return;
    const { log } = quorum.voter(id);
    const uncommitted = log.slice(quorum.committed.length).flatMap(({ records }) => records);
    if (quorum.leader?.id !== id || uncommitted.some(({ type }) => type !== "NoOp")) return;
    const lingerMs = config["controller.quorum.append.linger.ms"];
    for (const broker of liveBrokers) {
      const omission = `fenced broker ${broker}, which has been silent since ${formatTime(this.#heard.get(broker) ?? 0)},`;
      yield { omission, withinMs: (9 * config["broker.session.timeout.ms"]) / 8 + lingerMs };
    }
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
