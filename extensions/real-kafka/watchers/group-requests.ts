/**
 * Pairs the requests of the built-in clients with the state of their group in the coordinator's log.
 *
 * Kafka handles a request at some point between its arrival and its response. The request is reported if the
 * group did not change in that time, or changed once in a way that only this request can have caused.
 */
import { effectsOf } from "../../../src/faults/plan.ts";
import { staticMember } from "../../../src/model/kafka/coordinator/consumer/consumer-group.ts";
import type {
  GroupRequestAnswered,
  GroupSnapshot,
} from "../../../src/model/kafka/coordinator/request-steps.ts";
import type { MemberKept } from "../../../src/model/kafka/coordinator/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import type { ApiName, ResponseBody } from "../../../src/protocol/apis.ts";
import { LEAVE_EPOCH } from "../../../src/protocol/constants.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { MILLISECOND, type Micros, SECOND } from "../../../src/sim/index.ts";
import type { GroupLogParts, GroupLogs, GroupVersion, Term } from "./group-logs.ts";
import { StableGroups } from "./stable-groups.ts";

/** These can change a group's members. */
const WRITERS = ["JoinGroup", "LeaveGroup", "ConsumerGroupHeartbeat"] as const;
const APIS = [
  ...WRITERS,
  "SyncGroup",
  "Heartbeat",
  "OffsetCommit",
  "TxnOffsetCommit",
  "OffsetFetch",
] as const;
type Request = Extract<RequestFrame, { api: (typeof APIS)[number] }>;
type Response = ResponseBody[Request["api"]];
type States = { readonly before: GroupSnapshot; readonly after: GroupSnapshot };

/** A request has lost its connection if it is still open after one that arrived this much later has ended. */
const LOST_AFTER = 2 * SECOND;

/** A coordinator without a backlog responds within this time. */
const PROMPT = 10 * MILLISECOND;

/** The brokers have these, whichever release the scenario names. */
const FEATURES = { "feature.assignmentEpochs": true, "feature.rejoinWithEpochZero": true };

const NO_CLASSIC_GROUP = {
  state: "Empty",
  generation: 0,
  leaderId: null,
  pending: [],
  members: [],
} as const;

interface Exchange {
  readonly broker: number;
  readonly request: Request;
  readonly arrivedAt: Micros;
  readonly term: Term | undefined;
  readonly version: GroupVersion | undefined;
  /** True if another request may have changed the group's members in the meantime. */
  hasRival: boolean;
}

interface Parts extends Pick<GroupLogParts, "observers" | "topicsSince" | "configOf"> {
  readonly logs: GroupLogs;
  readonly now: () => Micros;
  readonly homeOf: (group: string) => number;
  readonly observe: (step: GroupRequestAnswered | MemberKept) => void;
}

const isGroupRequest = (frame: RequestFrame): frame is Request =>
  APIS.some((api) => api === frame.api);
const isWriter = (request: Request): boolean => WRITERS.some((api) => api === request.api);
const senderOf = ({ body }: Request): string => ("memberId" in body && body.memberId) || "";

function isAccepted(response: Response): boolean {
  const results: object[] = [response];
  if ("members" in response) results.push(...response.members);
  if ("topics" in response)
    results.push(...response.topics.flatMap<object>((one) => one.partitions));
  return results.every((one) => !("errorCode" in one) || one.errorCode === ErrorCode.NONE);
}

/** False if a timeout, a resolved pattern or another member has a share in the batch after `version`. */
function isOwnWrite({ api, body }: Request, response: Response, version: GroupVersion): boolean {
  const { consumer: before, next } = version;
  if (!before || !next?.consumer || next.consumer.epoch > before.epoch + 1) return false;
  let removed: string | undefined;
  if (api === "LeaveGroup") removed = body.members[0]?.memberId;
  else if (api === "JoinGroup") removed = staticMember(before, body.groupInstanceId)?.memberId;
  else if (api !== "ConsumerGroupHeartbeat") return false;
  else if (body.memberEpoch === LEAVE_EPOCH) removed = body.memberId;
  else if (body.memberEpoch === 0) removed = staticMember(before, body.instanceId)?.memberId;
  const sender = "memberId" in response ? response.memberId : null;
  const stays =
    sender !== null && !(api === "ConsumerGroupHeartbeat" && body.memberEpoch === LEAVE_EPOCH);
  return next.records.every(({ kind, name, value }, i) => {
    if (kind === "pattern") return value === null;
    if (kind !== "member" && kind !== "assignment") return true;
    if (value !== null) return name === sender;
    // A static member's replacement follows its tombstones at once.
    return (
      name === removed && (!stays || kind !== "member" || next.records[i + 1]?.kind === "member")
    );
  });
}

export class GroupRequests {
  readonly #parts: Parts;
  readonly #stable = new StableGroups();
  #open: Exchange[] = [];
  /** These wait for the end of the instant, because a broker's appends are seen after its responses. */
  readonly #answered: [Exchange, Response][] = [];
  #answeredAt: Micros = 0;
  #resumedAt: Micros = -1;
  #hasUnseenMembers = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.observers.on("NodeResumed", (_, _node, at) => {
      this.#resumedAt = at;
    });
    parts.observers.on("FaultStarted", ({ fault }) => {
      // Sessions do not depend on the wall clock.
      if (effectsOf(fault).clock?.driftPpm) this.#stable.distrustClocks();
    });
  }

  requestedByApplication(type: string): void {
    this.#hasUnseenMembers ||= WRITERS.some((api) => type === `${api}.request`);
  }

  requested(broker: number, request: RequestFrame): void {
    this.#settle();
    if (!isGroupRequest(request) || this.#hasUnseenMembers) return;
    const { logs, homeOf, now } = this.#parts;
    const { groupId } = request.body;
    const term = logs.termOf(broker, homeOf(groupId));
    const version = term?.get(groupId);
    const exchange = { broker, request, arrivedAt: now(), term, version, hasRival: false };
    for (const other of [...this.#open, ...this.#answered.map(([one]) => one)]) {
      if (other.broker !== broker || other.request.body.groupId !== groupId) continue;
      other.hasRival ||= isWriter(request);
      exchange.hasRival ||= isWriter(other.request);
    }
    this.#open.push(exchange);
    this.#stable.contacted(senderOf(request), 1, now());
    if (version?.classic && isWriter(request)) this.#stable.disturbed(version.classic);
  }

  responded(broker: number, request: RequestFrame, response: ResponseBody[ApiName]): void {
    this.#settle();
    const [exchange, duplicate] = this.#open.filter(
      (one) => one.request === request && one.broker === broker,
    );
    if (exchange === undefined) return;
    this.#stable.contacted(senderOf(exchange.request), -1, this.#parts.now());
    const lostBefore = exchange.arrivedAt - LOST_AFTER;
    this.#open = this.#open.filter(
      (one) =>
        one.broker !== broker || (one.arrivedAt >= lostBefore && one !== (duplicate ?? exchange)),
    );
    if (duplicate !== undefined) return;
    this.#answered.push([exchange, response as Response]);
    this.#answeredAt = this.#parts.now();
  }

  #settle(): void {
    if (this.#parts.now() === this.#answeredAt || this.#hasUnseenMembers) return;
    for (const [exchange, response] of this.#answered.splice(0)) {
      const { logs, homeOf, topicsSince, configOf, observe } = this.#parts;
      const {
        broker,
        request: { api, body },
        arrivedAt,
        term,
      } = exchange;
      const { groupId: group } = body;
      if (term !== logs.termOf(broker, homeOf(group))) continue;
      const states =
        this.#ofConsumerGroup(exchange, response) ?? this.#ofClassicGroup(exchange, response);
      const topics = topicsSince(broker, arrivedAt);
      if (states === null || topics === null) continue;
      const step = {
        broker,
        config: { ...configOf(broker), ...FEATURES },
        group,
        api,
        body,
        response,
        topics,
        ...states,
      };
      observe({ kind: "GroupRequestAnswered", ...step } as GroupRequestAnswered);
    }
  }

  /** The versions that followed `version` up to the response. */
  #since(version: GroupVersion): GroupVersion[] {
    const { next } = version;
    return next === null || next.at > this.#answeredAt ? [] : [next, ...this.#since(next)];
  }

  #ofConsumerGroup(
    { request, version, arrivedAt, hasRival }: Exchange,
    response: Response,
  ): States | null {
    if (!version?.consumer?.members.size) return null;
    const before = { ...NO_CLASSIC_GROUP, consumer: version.consumer };
    const [next, more] = this.#since(version);
    if (next === undefined) {
      // A rejection does not wait for earlier writes. In a backlog, it may rest on one that then fails.
      const isPrompt =
        this.#answeredAt - arrivedAt < PROMPT && arrivedAt - this.#resumedAt > PROMPT;
      return isAccepted(response) || (isPrompt && !hasRival) ? { before, after: before } : null;
    }
    if (more || hasRival || !isAccepted(response) || !isOwnWrite(request, response, version))
      return null;
    return { before, after: { ...before, consumer: next.consumer } };
  }

  #ofClassicGroup(
    { broker, request, version, arrivedAt, hasRival }: Exchange,
    response: Response,
  ): States | null {
    if (version === undefined || isWriter(request)) return null;
    const last = this.#since(version).at(-1) ?? version;
    if (last.classic === null || last.consumer !== null) return null;
    const before =
      last === version && !hasRival ? this.#stable.snapshot(last.classic, this.#answeredAt) : null;
    if ((request.api === "SyncGroup" || request.api === "Heartbeat") && isAccepted(response)) {
      this.#stable.accepted(last.classic, request, hasRival ? null : arrivedAt);
      const { groupId: group, generationId } = request.body;
      const kept =
        generationId === last.classic.generation ? this.#stable.sessions(last.classic) : [];
      for (const one of kept) {
        this.#parts.observe({ kind: "MemberKept", broker, group, until: arrivedAt, ...one });
      }
    }
    return before && { before, after: before };
  }
}
