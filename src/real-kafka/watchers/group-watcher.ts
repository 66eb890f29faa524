/**
 * The invariants for group coordinators on real Kafka, from the requests and responses of the built-in
 * clients. Each successful response is compared with what the coordinator had already told the members
 * when the request arrived.
 */
import type { RequestFrame } from "../../model/protocol/frame.ts";
import { OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../protocol/apis.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import type { Evaluations } from "../checks/evaluations.ts";
import type { Coordinators } from "./offsets-watcher.ts";

export const GROUP_CHECKS = [
  "CommitsFenced",
  "GroupRequestsFenced",
  "GroupSteps",
  "MemberEpochsFenced",
  "OneCoordinatorPerEpoch",
] as const;
type GroupCheck = (typeof GROUP_CHECKS)[number];

export interface GroupCoordinators
  extends Pick<Coordinators, "homeOf" | "epochOf" | "committedBy"> {
  /** True if the broker has long known that another one leads the partition. Null if that is not known. */
  hasResigned(broker: number, home: number): boolean | null;
  topicId(topic: string): string | null;
}

/** A member of a consumer group (KIP-848), as its heartbeat responses have described it. */
interface Member {
  readonly epoch: number;
  /** The epoch before that, or null if it is not known. */
  readonly before: number | null;
  /** Its last assignment, as topic IDs with partition numbers. Null if it is not known. */
  readonly assigned: readonly string[] | null;
  /** What it had or was assigned on entering its epoch, if known. It had released everything else. */
  readonly entered: readonly string[] | null;
  /** The partitions that it was assigned and has not reported as released. */
  unreleased: readonly string[];
}

/** What one coordinator has told the members of a group in one leader epoch. */
interface Term {
  /** The last generation of a classic group. */
  generation: number | null;
  readonly members: Map<string, Member>;
}

/** A generation whose assignment a member has received, which means that it was stored. */
interface Stored {
  readonly generation: number;
  readonly isInLogOf: (broker: number) => boolean;
}

/** What was known when a request arrived. */
interface Arrival {
  readonly group: string;
  readonly home: number;
  readonly hasResigned: boolean | null;
  /** Null unless the broker was the current leader. */
  readonly term: Term | null;
  readonly generation: number | null;
  readonly member: Member | undefined;
  readonly stored: Stored | undefined;
}

/** Records an evaluation. `problem` is null if the check held. */
type Judge = (check: GroupCheck, problem: string | null) => void;

const APIS = [
  "JoinGroup",
  "SyncGroup",
  "Heartbeat",
  "ConsumerGroupHeartbeat",
  "OffsetCommit",
  "TxnOffsetCommit",
] as const;
type GroupRequest = Extract<RequestFrame, { api: (typeof APIS)[number] }>;
type GroupResponse = ResponseBody[GroupRequest["api"]];

export class GroupWatcher {
  readonly #coordinators: GroupCoordinators;
  readonly #evaluations: Evaluations;
  readonly #arrivals = new WeakMap<RequestFrame, Arrival>();
  readonly #terms = new Map<string, Term>();
  /** By member ID. */
  readonly #stored = new Map<string, Stored>();
  /** The groups that have used the consumer protocol. Their classic members have separate generations. */
  readonly #consumerGroups = new Set<string>();

  constructor(coordinators: GroupCoordinators, evaluations: Evaluations) {
    this.#coordinators = coordinators;
    this.#evaluations = evaluations;
  }

  /** A new process loads its groups again, even if the leader epoch stays the same. */
  started(broker: number): void {
    for (const key of this.#terms.keys()) if (key.startsWith(`${broker}/`)) this.#terms.delete(key);
  }

  /** An application's member may turn any classic group into a consumer group. */
  requestedByApplication(type: string, bytes: Uint8Array): void {
    if (type !== "ConsumerGroupHeartbeat.request") return;
    const request = Buffer.from(bytes);
    for (const key of this.#terms.keys()) {
      const group = key.slice(key.indexOf(" ") + 1);
      if (request.includes(group)) this.#consumerGroups.add(group);
    }
  }

  requested(broker: number, request: RequestFrame): void {
    if (!isGroupRequest(request)) return;
    const { groupId: group, memberId } = request.body;
    if (request.api === "ConsumerGroupHeartbeat") this.#consumerGroups.add(group);
    const home = this.#coordinators.homeOf(group);
    const term = this.#termOf(broker, group, home);
    const member = term?.members.get(memberId);
    if (request.api === "ConsumerGroupHeartbeat" && member !== undefined) {
      const owned = keysOf(request.body.topicPartitions);
      member.unreleased = member.unreleased.filter((one) => owned?.includes(one) ?? true);
    }
    this.#arrivals.set(request, {
      ...{ group, home, term },
      hasResigned: this.#coordinators.hasResigned(broker, home),
      generation: term?.generation ?? null,
      member,
      stored: this.#stored.get(memberId),
    });
  }

  responded(broker: number, request: RequestFrame, response: ResponseBody[ApiName]): void {
    const arrival = this.#arrivals.get(request);
    if (arrival === undefined || !isGroupRequest(request)) return;
    if (!isSuccess(response as GroupResponse)) return;
    const { group, home, term, hasResigned } = arrival;
    const judge: Judge = (check, problem) => {
      const place = { topic: OFFSETS_TOPIC, partition: home, brokers: [broker] };
      this.#evaluations.add(check, problem && `${group}: b${broker} ${problem}`, place);
    };
    if (hasResigned !== null) {
      const isStale = hasResigned && this.#coordinators.hasResigned(broker, home) === true;
      const problem = `accepted ${request.api} long after it stopped leading ${OFFSETS_TOPIC}-${home}`;
      judge("OneCoordinatorPerEpoch", isStale ? problem : null);
    }
    if (term === null || term !== this.#termOf(broker, group, home)) return;
    if (request.api === "ConsumerGroupHeartbeat") {
      const answer = response as ResponseBody["ConsumerGroupHeartbeat"];
      judge("MemberEpochsFenced", heartbeatProblem(request.body, answer, arrival.member));
      const current = term.members.get(request.body.memberId);
      judge("MemberEpochsFenced", revocationProblem(request.body, answer, current));
      remember(term, request.body, answer);
    } else if (!this.#consumerGroups.has(group)) {
      this.#classic(broker, request, response as GroupResponse, { ...arrival, term }, judge);
    } else if (request.api === "OffsetCommit" && arrival.member !== undefined) {
      const answer = response as ResponseBody["OffsetCommit"];
      judge("MemberEpochsFenced", this.#commitProblem(request.body, answer, arrival.member));
    }
  }

  #classic(
    broker: number,
    { api, body }: Exclude<GroupRequest, { api: "ConsumerGroupHeartbeat" }>,
    response: GroupResponse,
    { home, term, generation: current, stored }: Arrival & { readonly term: Term },
    judge: Judge,
  ): void {
    if (api === "JoinGroup") {
      const { generationId } = response as ResponseBody["JoinGroup"];
      term.generation = generationId;
      // If the log has lost the assignment, the replication invariants report that.
      if (!stored?.isInLogOf(broker)) return;
      const problem = `put ${body.memberId} in generation ${generationId}, after generation ${stored.generation} had been stored`;
      judge("GroupSteps", generationId < stored.generation ? problem : null);
      return;
    }
    const generation = api === "OffsetCommit" ? body.generationIdOrMemberEpoch : body.generationId;
    if (api === "SyncGroup") {
      const isInLogOf = this.#coordinators.committedBy(broker, home);
      this.#stored.set(body.memberId, { generation, isInLogOf });
    }
    if (generation < 0 || current === null) return;
    const problem = `accepted ${api} for generation ${generation} from ${body.memberId} in generation ${current}`;
    const check = api === "OffsetCommit" ? "CommitsFenced" : "GroupRequestsFenced";
    judge(check, generation < current ? problem : null);
  }

  /** A member may commit with an old epoch, but only the partitions that it has kept since (KIP-1251). */
  #commitProblem(
    { generationIdOrMemberEpoch: epoch, memberId }: RequestBody["OffsetCommit"],
    { topics }: ResponseBody["OffsetCommit"],
    { epoch: current, entered }: Member,
  ): string | null {
    if (epoch < 0 || epoch >= current || entered === null) return null;
    for (const { name, partitions } of topics) {
      const topicId = this.#coordinators.topicId(name);
      for (const { partitionIndex, errorCode } of topicId === null ? [] : partitions) {
        if (errorCode !== ErrorCode.NONE || entered.includes(`${topicId}/${partitionIndex}`))
          continue;
        return `accepted a commit of ${name}-${partitionIndex} with epoch ${epoch} from ${memberId}, which entered epoch ${current} without that partition`;
      }
    }
    return null;
  }

  #termOf(broker: number, group: string, home: number): Term | null {
    const epoch = this.#coordinators.epochOf(broker, home);
    if (epoch === null) return null;
    const key = `${broker}/${epoch} ${group}`;
    const term = this.#terms.get(key) ?? { generation: null, members: new Map() };
    this.#terms.set(key, term);
    return term;
  }
}

function isGroupRequest(request: RequestFrame): request is GroupRequest {
  return (APIS as readonly string[]).includes(request.api);
}

function isSuccess(response: GroupResponse): boolean {
  const results =
    "topics" in response ? response.topics.flatMap((one) => one.partitions) : [response];
  return results.some(({ errorCode }) => errorCode === ErrorCode.NONE);
}

/** A member that has missed one response may still use its previous epoch. 0 joins, and less leaves. */
function heartbeatProblem(
  { memberId, memberEpoch: used }: RequestBody["ConsumerGroupHeartbeat"],
  { memberEpoch: given }: ResponseBody["ConsumerGroupHeartbeat"],
  member: Member | undefined,
): string | null {
  if (used <= 0) return null;
  const current = Math.max(used, member?.epoch ?? 0);
  if (given < current) return `moved ${memberId} from epoch ${current} back to ${given}`;
  if (used >= (member?.before ?? 0)) return null;
  return `accepted a heartbeat with epoch ${used} from ${memberId}, which has since been in epochs ${member?.before} and ${current}`;
}

/** A member enters a new epoch only after it has released the partitions that it loses in it. */
function revocationProblem(
  { memberId, memberEpoch: used }: RequestBody["ConsumerGroupHeartbeat"],
  { memberEpoch: given, assignment }: ResponseBody["ConsumerGroupHeartbeat"],
  member: Member | undefined,
): string | null {
  if (used <= 0 || member === undefined || given <= member.epoch) return null;
  const assigned = keysOf(assignment?.topicPartitions) ?? member.assigned;
  const kept = member.unreleased.find((one) => assigned?.includes(one) === false);
  if (kept === undefined) return null;
  return `moved ${memberId} to epoch ${given} before it had released partition ${kept}`;
}

function remember(
  { members }: Term,
  request: RequestBody["ConsumerGroupHeartbeat"],
  { memberId, memberEpoch: epoch, assignment }: ResponseBody["ConsumerGroupHeartbeat"],
): void {
  const id = memberId ?? request.memberId;
  const old = request.memberEpoch === 0 ? undefined : members.get(id);
  if (epoch <= 0) return void members.delete(id);
  // Responses on different connections may overtake each other.
  if (old !== undefined && epoch < old.epoch) return;
  const assigned = keysOf(assignment?.topicPartitions) ?? old?.assigned ?? null;
  const unreleased = [...new Set([...(old?.unreleased ?? []), ...(assigned ?? [])])];
  if (epoch === old?.epoch) return void members.set(id, { ...old, assigned, unreleased });
  const owned = keysOf(request.topicPartitions);
  const entered = owned && assigned && [...owned, ...assigned];
  members.set(id, { epoch, before: old?.epoch ?? null, assigned, entered, unreleased });
}

function keysOf(
  topics: RequestBody["ConsumerGroupHeartbeat"]["topicPartitions"] | undefined,
): string[] | null {
  const keys = topics?.flatMap(({ topicId, partitions }) =>
    partitions.map((one) => `${topicId}/${one}`),
  );
  return keys ?? null;
}
