/**
 * The background thread of a member on the consumer protocol (KIP-848). Its heartbeats join the
 * group, receive assignments, acknowledge them, and leave [CGP-40..42, CGP-47].
 */

import { LEAVE_EPOCH, NO_GENERATION, STATIC_LEAVE_EPOCH } from "../../../../protocol/constants.ts";
import { ErrorCode, errorName, isRetriable } from "../../../../protocol/errors.ts";
import type {
  ConsumerGroupHeartbeatRequest as Request,
  ConsumerGroupHeartbeatResponse as Response,
} from "../../../../protocol/messages/groups.ts";
import { MILLISECOND, type Micros, type Timer } from "../../../../sim/index.ts";
import {
  byTopicId,
  type PartitionKey,
  partitionKeys,
  sameItems,
} from "../../../protocol/partition-keys.ts";
import { newUuid } from "../../../protocol/random-ids.ts";
import type { KafkaClientError } from "../../api.ts";
import { brokerError } from "../../errors.ts";
import { observe } from "../../observe.ts";
import type { CoordinatorLink } from "./coordinator-link.ts";
import { reportAccepted, reportTried } from "./heartbeat-steps.ts";
import { commitFailed, type Generation, type Membership } from "./member-state.ts";
import type { GroupClientParts } from "./starts.ts";
import type { Topics } from "./topics.ts";

export class ConsumerHeartbeats implements Membership {
  /** `out` until `join`, and again once the member has been fenced or has left. */
  phase: "out" | "joining" | "member" = "out";
  /** Incremented whenever the member is out, which invalidates its work in progress. */
  term = 0;
  /** Its `id` is the member epoch, or -1 if there is none. The member ID never changes. */
  generation: Generation;
  /** The last assignment that the coordinator sent, or null if it has sent none. */
  target: readonly PartitionKey[] | null = null;
  /** The partitions that the member reports as owned, or null before its first assignment. */
  owned: readonly PartitionKey[] | null = null;
  /** Set after a fatal error. The member never joins again. */
  failure: KafkaClientError | null = null;
  readonly #parts: GroupClientParts;
  readonly #link: CoordinatorLink;
  readonly #topics: Topics;
  readonly #timer: Timer;
  #isInFlight = false;
  #awaitsLink = false;

  #sendAt: Micros = 0;
  #lastPollAt: Micros = 0;
  /** Fields are sent only when they change, and again after an error [CGP-10]. */
  #sendsAll = true;
  #sendsOwned = false;
  #hasSettled = false;
  #sentRegex = "";

  constructor(parts: GroupClientParts, link: CoordinatorLink, topics: Topics) {
    const { context } = parts.network;
    this.#parts = parts;
    this.#link = link;
    this.#topics = topics;
    this.generation = { id: NO_GENERATION, memberId: newUuid(context.random), protocol: null };
    this.#timer = context.timer(() => this.#run());
  }

  /** Commits are sent even during a rebalance [CGP-45]. */
  commitError(): null {
    return null;
  }

  commitRejected(errorCode: number): KafkaClientError | null {
    return errorCode === ErrorCode.UNKNOWN_MEMBER_ID ? commitFailed() : null;
  }

  polled(): void {
    this.#lastPollAt = this.#parts.network.context.now();
  }

  join(): void {
    this.phase = "joining";
    this.#sendAt = 0;
    this.#run();
  }

  /** Reports the member's partitions without waiting for the next interval. */
  acknowledge(owned: readonly PartitionKey[]): void {
    this.owned = owned;
    this.#sendsOwned = true;
    this.#sendAt = 0;
    this.#run();
  }

  networkChanged(): void {
    if (this.#awaitsLink) this.#run();
  }

  /** Does the work that is due and sleeps until the next deadline. */
  #run(): void {
    if (this.phase === "out") return;
    const { network, config, clientId: consumer } = this.#parts;
    const now = network.context.now();
    const maxPollIntervalMs = config["max.poll.interval.ms"];
    const pollDeadline = this.#lastPollAt + maxPollIntervalMs * MILLISECOND;
    const isDue = now >= pollDeadline || (now >= this.#sendAt && !this.#isInFlight);
    if (isDue) reportTried(network.context, consumer);
    this.#awaitsLink = isDue && !this.#link.ready();
    if (this.#awaitsLink) {
      this.#timer.set(this.#backoff);
      return;
    }
    if (now >= pollDeadline) {
      const group = config["group.id"];
      observe(network.context, {
        kind: "PollIntervalExceeded",
        consumer,
        group,
        maxPollIntervalMs,
      });
      this.leave(() => {});
      return;
    }
    if (isDue) this.#send(now);
    this.#timer.set(Math.min(pollDeadline, this.#isInFlight ? Infinity : this.#sendAt) - now);
  }

  get #backoff(): Micros {
    return Math.max(this.#parts.config["retry.backoff.ms"], 1) * MILLISECOND;
  }

  #request(memberEpoch: number): Request {
    const { config } = this.#parts;
    const all = this.#sendsAll && memberEpoch >= 0;
    const { regex } = this.#topics;
    const sendsRegex = regex !== (all ? "" : this.#sentRegex);
    this.#sentRegex = regex;
    return {
      groupId: config["group.id"],
      memberId: this.generation.memberId,
      memberEpoch,
      instanceId: config["group.instance.id"] || null,
      rackId: null,
      rebalanceTimeoutMs: all ? config["max.poll.interval.ms"] : -1,
      subscribedTopicNames: all || this.#topics.changed ? this.#topics.take() : null,
      subscribedTopicRegex: sendsRegex ? regex : null,
      serverAssignor: (all && config["group.remote.assignor"]) || null,
      topicPartitions: all || this.#sendsOwned ? byTopicId(this.owned ?? []) : null,
    };
  }

  #send(now: Micros): void {
    const { term } = this;
    const request = this.#request(Math.max(this.generation.id, 0));
    this.#sendsAll = false;
    this.#sendsOwned = false;
    this.#isInFlight = true;

    this.#link.request("ConsumerGroupHeartbeat", request, (response) => {
      if (term !== this.term) return;
      this.#isInFlight = false;
      if (response?.errorCode === ErrorCode.NONE) this.#accepted(response, now);
      else this.#rejected(response?.errorCode ?? ErrorCode.NETWORK_EXCEPTION);
      this.#run();
    });
  }

  #accepted({ memberEpoch, heartbeatIntervalMs, assignment }: Response, sentAt: Micros): void {
    const { network, clientId, decisions } = this.#parts;
    reportAccepted(network.context, clientId, heartbeatIntervalMs);
    this.phase = "member";
    if (memberEpoch !== this.generation.id)
      this.generation = { ...this.generation, id: memberEpoch };
    if (!this.#sendsOwned) {
      const interval = decisions.heartbeatDelayMs(heartbeatIntervalMs) * MILLISECOND;
      this.#sendAt = sentAt + (this.#hasSettled ? interval : network.context.firstDelay(interval));
      // A new assignment is acknowledged at once, which starts the interval again.
      this.#hasSettled ||= assignment === null;
    }
    if (assignment === null) return;
    const target = partitionKeys(assignment.topicPartitions);
    if (this.target !== null && sameItems(target, this.target)) return;
    this.target = target;
    if (!decisions.revokesBeforeAcknowledging()) {
      this.owned = target;
      this.#sendsOwned = true;
      this.#sendAt = 0;
    }
    this.#parts.wake();
  }

  /** Without a coordinator the member keeps its partitions and reads on [CGP-41]. */
  #rejected(errorCode: number): void {
    const { network, config, clientId: consumer, wake } = this.#parts;
    this.#sendsAll = true;
    if (isRetriable(errorCode)) {
      this.#link.handleError(errorCode);
      this.#sendAt = network.context.now() + this.#backoff;
      return;
    }
    this.#drop();
    if (errorCode !== ErrorCode.FENCED_MEMBER_EPOCH && errorCode !== ErrorCode.UNKNOWN_MEMBER_ID) {
      const group = config["group.id"];
      this.failure = brokerError(errorCode, `group ${group}`, true);
      const error = errorName(errorCode);
      observe(network.context, { kind: "MembershipFailed", consumer, group, error });
    }
    wake();
  }

  #drop(): void {
    reportTried(this.#parts.network.context, this.#parts.clientId);
    this.phase = "out";
    this.term++;
    this.generation = { ...this.generation, id: NO_GENERATION };
    this.target = null;
    this.owned = null;
    this.#isInFlight = false;
    this.#sendsAll = true;
    this.#timer.cancel();
  }

  /**
   * Sends one heartbeat that leaves the group, if there is a coordinator. A static member keeps its
   * place [CGP-46]. Returns true if it was sent, and then calls `onResponse` later.
   */
  leave(onResponse: () => void): boolean {
    const sendsLeave = this.phase !== "out" && this.#link.known && this.#link.ready();
    const epoch = this.#parts.config["group.instance.id"] ? STATIC_LEAVE_EPOCH : LEAVE_EPOCH;
    if (sendsLeave) this.#link.request("ConsumerGroupHeartbeat", this.#request(epoch), onResponse);
    this.#drop();
    return sendsLeave;
  }

  close(): void {
    this.#drop();
  }
}
