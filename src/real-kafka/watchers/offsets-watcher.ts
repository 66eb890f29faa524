/**
 * CommittedOffsetsKept on real Kafka, from the requests and responses of the built-in clients: a
 * group never gets an offset below its last acknowledged commit, unless it committed that as well.
 * OffsetsWaitForCommitMarker: it gets no stable offset while a transaction is about to change it.
 *
 * As in the model, this compares a coordinator with its own log. If the log loses a commit, the
 * replication invariants report that, and their waivers apply.
 */
import type { RequestFrame } from "../../model/protocol/frame.ts";
import { OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../protocol/apis.ts";

import type { Evaluations } from "../checks/evaluations.ts";

export const OFFSETS_CHECKS = ["CommittedOffsetsKept", "OffsetsWaitForCommitMarker"] as const;

/** What the check needs to know about the brokers. */
export interface Coordinators {
  /** The group's partition of `__consumer_offsets`. */
  homeOf(group: string): number;
  /** Null unless the broker is the current leader. A former one may serve old offsets [GRP-62]. */
  epochOf(broker: number, home: number): number | null;
  /** Returns a test of whether a broker's log has what this broker has committed so far. */
  committedBy(broker: number, home: number): (other: number) => boolean;
  /** Returns a test of whether a broker's log has the producer's last batch on this one, and no marker after it. */
  leftOpenBy(broker: number, home: number, producerId: number): (other: number) => boolean;
  /** True if `offsets.retention.minutes` may have passed on a broker's clock. */
  mayHaveExpired(): boolean;
}

/** Times are positions in the sequence of requests and responses. */
interface Commit {
  readonly offset: number;
  readonly sentAt: number;
  /** Infinity if the commit may still take effect at any time. */
  acknowledgedAt: number;
  isInLogOf: (broker: number) => boolean;
  /** For a commit in a transaction, once the coordinator has accepted it. */
  pending?: { readonly since: number; readonly isOpenOn: (broker: number) => boolean };
}

interface Request {
  readonly at: number;
  readonly epoch: number | null;
}

const NONE = 0;

export class OffsetsWatcher {
  readonly #coordinators: Coordinators;
  readonly #evaluations: Evaluations;
  readonly #commits = new Map<string, Commit[]>();
  readonly #requests = new WeakMap<RequestFrame, Request>();
  /** Offsets are removed some time after the request, so these may vanish from then on. */
  readonly #deletedGroups = new Set<string>();
  readonly #deletedTopics = new Set<string | null>();
  readonly #groups = new Set<string>();
  readonly #shared = new Set<string>();
  #clock = 0;

  constructor(coordinators: Coordinators, evaluations: Evaluations) {
    this.#coordinators = coordinators;
    this.#evaluations = evaluations;
  }

  requested(broker: number, request: RequestFrame): void {
    const at = ++this.#clock;
    if (request.api === "OffsetCommit" || request.api === "TxnOffsetCommit") {
      this.#requests.set(request, { at, epoch: null });
      const { groupId, topics } = request.body;
      this.#groups.add(groupId);
      for (const { name, partitions } of topics) {
        for (const { partitionIndex, committedOffset: offset } of partitions) {
          const commit = { offset, sentAt: at, acknowledgedAt: Infinity, isInLogOf: () => false };
          this.#commitsOf(groupId, name, partitionIndex).push(commit);
        }
      }
    } else if (request.api === "OffsetFetch") {
      const home = this.#coordinators.homeOf(request.body.groupId);
      this.#requests.set(request, { at, epoch: this.#coordinators.epochOf(broker, home) });
    } else if (request.api === "OffsetDelete") this.#deletedGroups.add(request.body.groupId);
    else if (request.api === "DeleteGroups") {
      for (const group of request.body.groupsNames) this.#deletedGroups.add(group);
    } else if (request.api === "DeleteTopics") {
      for (const { name } of request.body.topics) this.#deletedTopics.add(name);
    }
  }

  /** Stops checking the groups whose offsets an application may have changed. */
  requestedByApplication(type: string, bytes: Uint8Array): void {
    if (!/^(\w*OffsetCommit|OffsetDelete|DeleteGroups|DeleteTopics)\.request$/.test(type)) return;
    const request = Buffer.from(bytes);
    for (const group of this.#groups) {
      if (type === "DeleteTopics.request" || request.includes(group)) this.#shared.add(group);
    }
  }

  responded(broker: number, request: RequestFrame, response: ResponseBody[ApiName]): void {
    const sent = this.#requests.get(request);
    if (sent === undefined) return;
    if (request.api === "OffsetCommit" || request.api === "TxnOffsetCommit") {
      this.#committed(broker, sent, request.body, response as ResponseBody[typeof request.api]);
    } else if (request.api === "OffsetFetch") {
      this.#fetched(broker, sent, request.body, response as ResponseBody["OffsetFetch"]);
    }
  }

  #committed(
    broker: number,
    sent: Request,
    request: RequestBody["OffsetCommit" | "TxnOffsetCommit"],
    { topics }: ResponseBody["OffsetCommit" | "TxnOffsetCommit"],
  ): void {
    const { groupId: group } = request;
    const home = this.#coordinators.homeOf(group);
    const now = ++this.#clock;
    const accepted: Partial<Commit> =
      "producerId" in request
        ? {
            pending: {
              since: now,
              isOpenOn: this.#coordinators.leftOpenBy(broker, home, request.producerId),
            },
          }
        : { acknowledgedAt: now, isInLogOf: this.#coordinators.committedBy(broker, home) };
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        const commits = this.#commitsOf(group, name, partitionIndex);
        const commit = commits.findLast(({ sentAt }) => sentAt === sent.at);
        if (commit !== undefined && errorCode === NONE) Object.assign(commit, accepted);
      }
    }
  }

  #fetched(
    broker: number,
    sent: Request,
    { groupId: group, requireStable }: RequestBody["OffsetFetch"],
    response: ResponseBody["OffsetFetch"],
  ): void {
    const home = this.#coordinators.homeOf(group);
    const isCurrent =
      sent.epoch !== null && sent.epoch === this.#coordinators.epochOf(broker, home);
    // Without requireStable, a new coordinator responds as of its high watermark, which may lag.
    if (!isCurrent || !requireStable || response.errorCode !== NONE) return;
    if (this.#shared.has(group)) return;
    const place = { topic: OFFSETS_TOPIC, partition: home, brokers: [broker] };
    for (const { name: topic, partitions } of response.topics) {
      for (const { partitionIndex, committedOffset: offset, errorCode } of partitions) {
        const commits = this.#commitsOf(group, topic, partitionIndex);
        const got = offset < 0 ? "no offset" : `offset ${offset}`;
        const returned = `${group}: broker ${broker} returned ${got} for ${topic}-${partitionIndex}`;
        const open = commits.findLast(
          ({ pending }) => pending !== undefined && pending.since < sent.at,
        );
        if (open?.pending?.isOpenOn(broker) && !this.#mayBeRemoved(group, topic)) {
          const problem = `${returned} as stable, although an open transaction has committed ${open.offset}`;
          this.#evaluations.add(
            "OffsetsWaitForCommitMarker",
            errorCode === NONE ? problem : null,
            place,
          );
        }
        const last = commits.findLast(({ acknowledgedAt }) => acknowledgedAt < sent.at);
        if (errorCode !== NONE || last === undefined || !last.isInLogOf(broker)) continue;
        if (offset < 0 && this.#mayBeRemoved(group, topic)) continue;
        const mayBeNewer = (one: Commit) =>
          one.offset === offset && one.acknowledgedAt > last.sentAt;
        const isKept = offset >= last.offset || commits.some(mayBeNewer);
        const problem = `${returned}, although ${last.offset} had been committed`;
        this.#evaluations.add("CommittedOffsetsKept", isKept ? null : problem, place);
      }
    }
  }

  #mayBeRemoved(group: string, topic: string): boolean {
    const isDeleted = this.#deletedGroups.has(group) || this.#deletedTopics.has(topic);
    return isDeleted || this.#coordinators.mayHaveExpired();
  }

  #commitsOf(group: string, topic: string, partition: number): Commit[] {
    const key = `${group}/${topic}-${partition}`;
    const commits = this.#commits.get(key) ?? [];
    this.#commits.set(key, commits);
    return commits;
  }
}
