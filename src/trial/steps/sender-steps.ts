/**
 * The steps of a producer whose requests time out, and whose batches expire. It is the trial's ordinary
 * producer, with its own timers. A step chooses what it can reach, and waits for a timer.
 *
 * It gets its metadata from the spare broker, and only when a step lets that request through.
 */
import type { ProducerBatch } from "../../model/clients/producer/partition-queue.ts";
import {
  keepsEarlierRequest,
  MOST_USED_RETRIES,
  STEP_PRODUCERS,
} from "../../scenario/steps/steps.ts";
import { MILLISECOND, type Micros, SECOND, type SimNode } from "../../sim/index.ts";
import { REACTION_TIME, type Route, type Script } from "./message-gate.ts";
import type { Stage } from "./stage.ts";

const REQUEST = "Produce.request";
const [PRODUCER] = STEP_PRODUCERS;

/** The producer may have to back off from a few brokers before it finds the one that it can reach. */
const CONNECT_LIMIT: Micros = 20 * SECOND;
/** A step that needs a longer timeout is not possible. */
const LONGEST_WAIT: Micros = 900 * SECOND;
/** Enough for the steps between the expiry of one batch and that of the next. */
const LONGEST_GAP: Micros = 15 * SECOND;

export class SenderSteps {
  readonly #stage: Stage;
  readonly #sendRecord: () => void;
  readonly #batches = new Set<ProducerBatch>();
  /** The replicas that it can reach. The last one is the leader in its metadata. */
  #targets: number[] = [];
  /** False if the leader may have changed since it last got metadata. */
  #knowsLeader = false;
  #hasStarted = false;
  #hasUnsentRecord = false;
  #lastDelivery: Micros = 0;

  constructor(stage: Stage, sendRecord: () => void) {
    this.#stage = stage;
    this.#sendRecord = sendRecord;
    stage.world.observers.onStep("BatchSent", ({ producer, batch }) => {
      if (producer === PRODUCER) this.#batches.add(batch as ProducerBatch);
    });
  }

  holdRequests(): void {
    this.#stage.hold({ type: REQUEST, from: this.#node });
    this.#stage.hold(this.#metadata);
    for (const broker of this.#stage.idleBrokers) {
      this.#allow(broker, false);
      this.#reset(broker);
    }
    this.disconnect();
  }

  /** With `mayExpire`, it first lets time pass, so that an earlier batch can expire without this one. */
  *send(broker: number, mayExpire: boolean): Script<boolean> {
    if (mayExpire && this.#pending.length > 0)
      yield Math.min(Math.floor(this.#timeLeft / 2), LONGEST_GAP);
    const isBusy = this.#pending.length > 0 || this.#stage.pending(this.#requests()) !== undefined;
    const before = this.#batches.size;
    if (!isBusy) {
      this.disconnect();
      this.#knowsLeader = false;
      yield REACTION_TIME;
    } else if (this.#targets.at(-1) !== broker) yield* this.#connect(broker);
    this.#createRecord();
    this.#hasUnsentRecord = false;
    if (!isBusy) yield* this.#connect(broker);
    const linger = this.#stage.producerConfig["linger.ms"] * MILLISECOND;
    return yield* this.#stage.until(() => this.#batches.size > before, CONNECT_LIMIT + linger);
  }

  *resend(broker: number): Script<boolean> {
    yield* this.#connect(broker);
    return (yield* this.#stage.arrival(this.#requests(broker), CONNECT_LIMIT)) !== undefined;
  }

  deliver(broker: number): boolean {
    const request = this.#stage.pending(this.#requests(broker));
    request?.release();
    this.#lastDelivery = this.#stage.world.now;
    return request !== undefined;
  }

  /** The requests that have not arrived stay on their way, in place of those from an earlier timeout. */
  *timeOut(): Script<boolean> {
    const stage = this.#stage;
    const isUnanswered = (): boolean =>
      this.#pending.some(({ inFlight }) => inFlight) ||
      stage.pending(this.#requests()) !== undefined;
    if (!isUnanswered() || this.#requestTimeout > LONGEST_WAIT) return false;
    const earlier = stage.held(this.#requests()).filter((request) => request.isAbandoned());
    if (keepsEarlierRequest(stage.producerConfig)) earlier.pop();
    for (const request of earlier) request.discard();
    for (const broker of stage.replicas) this.#allow(broker, false);
    // The producer would otherwise retry at once, on its connection to the new leader.
    for (const broker of this.#targets.slice(1)) stage.world.reset(this.#node, stage.node(broker));
    if (stage.producerConfig.acks === "0") {
      // Only a request for metadata can then time out, behind the writes on their connection.
      this.#allow(stage.spareBroker, false);
      this.#reset(stage.spareBroker);
    }
    const hasTimedOut = yield* stage.until(
      () => !isUnanswered(),
      this.#requestTimeout + CONNECT_LIMIT,
    );
    this.#allow(stage.spareBroker, true);
    this.disconnect();
    // A broker reads the next request only after its own timeout for the one that waits.
    yield Math.max(0, this.#lastDelivery + this.#requestTimeout - stage.world.now);
    return hasTimedOut;
  }

  lateWrite(broker: number): boolean {
    const request = this.#stage.held(this.#requests(broker)).find((held) => held.isAbandoned());
    request?.release();
    return request !== undefined;
  }

  *expire(): Script<boolean> {
    const [oldest] = this.#pending;
    const timeout = this.#stage.producerConfig["delivery.timeout.ms"] * MILLISECOND;
    if (oldest === undefined || timeout > LONGEST_WAIT) return false;
    this.disconnect();
    yield Math.max(0, oldest.createdAt + timeout - this.#stage.world.now);
    return yield* this.#stage.until(() => oldest.done, SECOND);
  }

  *useUpRetries(): Script<boolean> {
    const [oldest] = this.#pending;
    const { leader = -1 } = this.#stage.partition.state ?? {};
    if (
      oldest === undefined ||
      leader < 0 ||
      this.#stage.producerConfig.retries > MOST_USED_RETRIES
    )
      return false;
    while (!oldest.done && (yield* this.resend(leader))) {
      this.disconnect();
      yield REACTION_TIME;
    }
    return oldest.done;
  }

  /** Waits until the producer has sent the retries that it can. */
  *backOff(): Script {
    if (this.#targets.length === 0) return;
    const { now } = this.#stage.world;
    yield Math.max(now, ...this.#pending.map(({ retryAt }) => retryAt)) - now;
  }

  /** Lets the producer learn of the current leader, which is about to be isolated. */
  *learnLeader(): Script {
    // A producer asks for a topic's metadata only once it has a record for it.
    if (!this.#hasStarted) this.#createRecord();
    yield* this.#refreshMetadata();
  }

  get hasUnreadRequest(): boolean {
    return this.#stage.pending(this.#requests()) !== undefined;
  }

  rolesMayChange(): void {
    this.disconnect();
    this.#knowsLeader = false;
  }

  /** Its requests in flight fail, and never arrive. */
  disconnect(): void {
    this.#targets = [];
    for (const broker of this.#stage.replicas) {
      this.#allow(broker, false);
      this.#reset(broker);
    }
  }

  #createRecord(): void {
    if (!this.#hasUnsentRecord) this.#sendRecord();
    this.#hasUnsentRecord = true;
    this.#hasStarted = true;
  }

  *#connect(broker: number): Script {
    // The response to this request will name the new leader, while writes to the stale one are in flight.
    if (this.#stage.partition.state?.leader !== broker) yield* this.#requestMetadata();
    else yield* this.#refreshMetadata();
    this.#targets.push(broker);
    this.#allow(broker, true);
  }

  *#refreshMetadata(): Script {
    const stage = this.#stage;
    if (this.#targets.length === 0 && !this.#knowsLeader) yield* this.#requestMetadata();
    stage.pending(this.#metadata)?.release();
    this.#knowsLeader = true;
    yield REACTION_TIME;
  }

  /** A producer asks for metadata whenever it loses a connection. */
  *#requestMetadata(): Script {
    this.#reset(this.#stage.spareBroker);
    yield REACTION_TIME;
    yield* this.#stage.arrival(this.#metadata, CONNECT_LIMIT);
  }

  #reset(broker: number): void {
    const to = this.#stage.node(broker);
    this.#stage.pending({ from: this.#node, to })?.discard();
    this.#stage.world.reset(this.#node, to);
  }

  #allow(broker: number, isAllowed: boolean): void {
    const stage = this.#stage;
    stage.world.network.link(this.#node.id, stage.node(broker).id).refusesConnections = !isAllowed;
  }

  #requests(broker?: number): Route {
    return {
      type: REQUEST,
      from: this.#node,
      ...(broker !== undefined && { to: this.#stage.node(broker) }),
    };
  }

  get #metadata(): Route {
    return {
      type: "Metadata.request",
      from: this.#node,
      to: this.#stage.node(this.#stage.spareBroker),
    };
  }

  /** The batches that have been sent and have no result yet, oldest first. */
  get #pending(): ProducerBatch[] {
    return [...this.#batches].filter(({ done }) => !done);
  }

  /** The time until the oldest request in flight times out. */
  get #timeLeft(): Micros {
    const { now } = this.#stage.world;
    const sent = this.#pending.filter(({ inFlight }) => inFlight).map(({ sentAt }) => sentAt);
    return Math.max(0, Math.min(now, ...sent) + this.#requestTimeout - now);
  }

  get #requestTimeout(): Micros {
    return this.#stage.producerConfig["request.timeout.ms"] * MILLISECOND;
  }

  get #node(): SimNode {
    return this.#stage.world.nodeNamed(PRODUCER) as SimNode;
  }
}
