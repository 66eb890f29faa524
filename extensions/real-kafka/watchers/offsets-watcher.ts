/**
 * Derives the steps of real group coordinators from the built-in clients' commits and offset fetches.
 *
 * As in the model, a coordinator is compared with its own log. If the log loses a commit, the
 * replication invariants report that, and their waivers apply.
 */
import type {
  CommittedOffsetReturned,
  StableOffsetStep,
} from "../../../src/model/kafka/coordinator/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { getOrCreate } from "../../../src/util/maps.ts";

type Observe = (step: CommittedOffsetReturned | StableOffsetStep) => void;

/** What the watcher needs to know about the brokers. */
export interface Coordinators {
  /** The group's partition of `__consumer_offsets`. */
  homeOf(group: string): number;
  /** Null unless the broker is the current leader. A former one may serve old offsets [GRP-62]. */
  epochOf(broker: number, home: number): number | null;
  /** Returns a test of whether a broker's log has what this broker has committed so far. */
  committedBy(broker: number, home: number): (other: number) => boolean;
  /** Returns a function that finds the offset of the producer's last batch on this broker in another's log. */
  lastWriteOf(broker: number, home: number, producerId: number): (other: number) => number | null;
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
  pending?: { readonly since: number; readonly offsetOn: (broker: number) => number | null };
}

interface Request {
  readonly at: number;
  readonly epoch: number | null;
}

const NONE = 0;

export class OffsetsWatcher {
  readonly #coordinators: Coordinators;
  readonly #observe: Observe;
  readonly #commits = new Map<string, Commit[]>();
  readonly #requests = new WeakMap<RequestFrame, Request>();
  /** Offsets are removed some time after the request, so these may vanish from then on. */
  readonly #deletedGroups = new Set<string>();
  readonly #deletedTopics = new Set<string | null>();
  readonly #groups = new Set<string>();
  readonly #shared = new Set<string>();
  #clock = 0;
  #hasUnseenCommits = false;

  constructor(coordinators: Coordinators, observe: Observe) {
    this.#coordinators = coordinators;
    this.#observe = observe;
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

  /** Called with each message that does not come from a built-in client. */
  served({ type }: { readonly type: string }): void {
    this.#hasUnseenCommits ||= type.endsWith("OffsetCommit.request");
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
              offsetOn: this.#coordinators.lastWriteOf(broker, home, request.producerId),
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
    const coordinatorEpoch = this.#coordinators.epochOf(broker, home);
    if (coordinatorEpoch === null || coordinatorEpoch !== sent.epoch) return;
    // Without requireStable, a new coordinator responds as of its high watermark, which may lag.
    if (!requireStable || response.errorCode !== NONE) return;
    if (this.#shared.has(group)) return;
    for (const { name: topic, partitions } of response.topics) {
      for (const { partitionIndex: partition, committedOffset: offset, errorCode } of partitions) {
        if (errorCode !== NONE) continue;
        const place = { broker, home, group, topic, partition };
        const commits = this.#commitsOf(group, topic, partition);
        const mayBeRemoved = this.#mayBeRemoved(group, topic);
        const transactional = commits.findLast(
          ({ pending }) => (pending?.since ?? Infinity) < sent.at,
        );
        const pendingAt = transactional?.pending?.offsetOn(broker) ?? null;
        if (pendingAt !== null && !mayBeRemoved) {
          // The commit is reported only now, because it binds only the fetches that arrived after it.
          const step = { kind: "StableOffsetStep", ...place, coordinatorEpoch } as const;
          this.#observe({ ...step, pendingAt });
          this.#observe({ ...step, pendingAt: null });
        }
        const last = commits.findLast(({ acknowledgedAt }) => acknowledgedAt < sent.at);
        if (last === undefined || !last.isInLogOf(broker) || (offset < 0 && mayBeRemoved)) continue;
        const mayBeUnseen = this.#hasUnseenCommits && offset > last.offset;
        this.#observe({
          kind: "CommittedOffsetReturned",
          ...place,
          returned: { offset, position: mayBeUnseen ? Infinity : latestPosition(offset, commits) },
          acknowledged: { offset: last.offset, position: last.sentAt },
        });
      }
    }
  }

  #mayBeRemoved(group: string, topic: string): boolean {
    const isDeleted = this.#deletedGroups.has(group) || this.#deletedTopics.has(topic);
    return isDeleted || this.#coordinators.mayHaveExpired();
  }

  #commitsOf(group: string, topic: string, partition: number): Commit[] {
    const key = `${group}/${topic}-${partition}`;
    return getOrCreate(this.#commits, key, () => []);
  }
}

/** The latest time at which `offset` can have been written, or -1 if it was never committed. */
function latestPosition(offset: number, commits: readonly Commit[]): number {
  return commits.reduce(
    (latest, one) => (one.offset === offset ? Math.max(latest, one.acknowledgedAt) : latest),
    -1,
  );
}
