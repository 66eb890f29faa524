/**
 * Derives the steps of real group coordinators from the requests and responses of the built-in clients.
 * A step pairs a successful response with what the coordinator had already told the members when the
 * request arrived. It may have moved on since then, so that is a lower bound of its state.
 */
import type {
  AssignmentStored,
  ConsumerHeartbeatArrived,
  GroupRequestServed,
  MemberEpochAccepted,
  MemberEpochAssigned,
  MemberRequestAccepted,
  MemberState,
} from "../../../src/model/kafka/coordinator/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { Micros } from "../../../src/sim/index.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import type { Coordinators } from "./offsets-watcher.ts";

type Observe = (
  step:
    | AssignmentStored
    | (ConsumerHeartbeatArrived & { readonly broker: number })
    | GroupRequestServed
    | MemberEpochAccepted
    | MemberEpochAssigned
    | MemberRequestAccepted,
) => void;

export interface GroupCoordinators
  extends Pick<Coordinators, "homeOf" | "epochOf" | "committedBy"> {
  /** How long the broker has known that another one leads the partition, or 0. Null if unknown. */
  resignedFor(broker: number, home: number): Micros | null;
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
  readonly broker: number;
  readonly generation: number;
  readonly isInLogOf: (broker: number) => boolean;
}

/** What was known when a request arrived. */
interface Arrival {
  readonly place: { readonly broker: number; readonly group: string; readonly home: number };
  readonly resignedFor: Micros | null;
  /** Null unless the broker was the current leader. */
  readonly term: Term | null;
  readonly generation: number | null;
  readonly member: Member | undefined;
  readonly stored: Stored | undefined;
}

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
  readonly #observe: Observe;
  readonly #arrivals = new WeakMap<RequestFrame, Arrival>();
  readonly #terms = new Map<string, Term>();
  /** By member ID. */
  readonly #stored = new Map<string, Stored>();
  /** The groups that have used the consumer protocol. Their classic members have separate generations. */
  readonly #consumerGroups = new Set<string>();

  constructor(coordinators: GroupCoordinators, observe: Observe) {
    this.#coordinators = coordinators;
    this.#observe = observe;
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
    if (request.api === "ConsumerGroupHeartbeat") {
      const { clientId, correlationId } = request;
      this.#observe({
        kind: "ConsumerHeartbeatArrived",
        broker,
        memberId,
        clientId,
        correlationId,
      });
      this.#consumerGroups.add(group);
    }
    const home = this.#coordinators.homeOf(group);
    const term = this.#termOf(broker, group, home);
    const member = term?.members.get(memberId);
    if (request.api === "ConsumerGroupHeartbeat" && member !== undefined) {
      const owned = keysOf(request.body.topicPartitions);
      member.unreleased = member.unreleased.filter((one) => owned?.includes(one) ?? true);
    }
    this.#arrivals.set(request, {
      place: { broker, group, home },
      term,
      resignedFor: this.#coordinators.resignedFor(broker, home),
      generation: term?.generation ?? null,
      member,
      stored: this.#stored.get(memberId),
    });
  }

  responded(broker: number, request: RequestFrame, response: ResponseBody[ApiName]): void {
    const arrival = this.#arrivals.get(request);
    if (arrival === undefined || !isGroupRequest(request)) return;
    if (!isSuccess(response as GroupResponse)) return;
    const { place, term } = arrival;
    const { group, home } = place;
    if (arrival.resignedFor !== null) {
      // It may have become the leader again while the request waited.
      const resignedFor = Math.min(
        arrival.resignedFor,
        this.#coordinators.resignedFor(broker, home) ?? 0,
      );
      this.#observe({ kind: "GroupRequestServed", ...place, api: request.api, resignedFor });
    }
    if (term === null || term !== this.#termOf(broker, group, home)) return;
    if (request.api === "ConsumerGroupHeartbeat") {
      const body = response as ResponseBody["ConsumerGroupHeartbeat"];
      this.#heartbeat(request.body, body, arrival, term);
      remember(term, request.body, body);
    } else if (this.#consumerGroups.has(group)) {
      if (request.api !== "OffsetCommit") return;
      this.#committed(request.body, response as ResponseBody["OffsetCommit"], arrival);
    } else if (request.api === "JoinGroup") {
      term.generation = (response as ResponseBody["JoinGroup"]).generationId;
    } else this.#classic(request, arrival);
  }

  #classic(
    { api, body }: Exclude<GroupRequest, { api: "ConsumerGroupHeartbeat" | "JoinGroup" }>,
    { place, generation: known, stored }: Arrival,
  ): void {
    const { broker, home } = place;
    const { memberId } = body;
    const generation = api === "OffsetCommit" ? body.generationIdOrMemberEpoch : body.generationId;
    if (api === "SyncGroup") {
      const isInLogOf = this.#coordinators.committedBy(broker, home);
      this.#stored.set(memberId, { broker, generation, isInLogOf });
      // A member that rejoins a stable group receives the same assignment again.
      if (generation !== stored?.generation) {
        // If the log has lost the assignment, the replication invariants report that.
        const previous = stored?.isInLogOf(broker) ? stored : undefined;
        this.#observe({ kind: "AssignmentStored", ...place, generation, previous });
      }
    }
    if (generation < 0 || known === null) return;
    const admittedIn = Math.max(generation, known);
    this.#observe({
      kind: "MemberRequestAccepted",
      ...place,
      api,
      memberId,
      generation,
      admittedIn,
    });
  }

  /** An epoch of 0 joins the group, and a lower one leaves it. */
  #heartbeat(
    { memberId, memberEpoch: epoch }: RequestBody["ConsumerGroupHeartbeat"],
    { memberEpoch: to, assignment }: ResponseBody["ConsumerGroupHeartbeat"],
    { place, member: known }: Arrival,
    term: Term,
  ): void {
    if (epoch <= 0) return;
    const member = stateOf(memberId, epoch, known, []);
    this.#observe({
      kind: "MemberEpochAccepted",
      ...place,
      memberId,
      epoch,
      committed: null,
      member,
    });
    const current = term.members.get(memberId);
    const assigned = keysOf(assignment?.topicPartitions) ?? current?.assigned;
    // Another response may have moved it to this epoch in the meantime.
    const held = current !== undefined && to > current.epoch ? current.unreleased : [];
    const revoking = held.filter((one) => assigned?.includes(one) === false);
    this.#observe({
      kind: "MemberEpochAssigned",
      ...place,
      memberId,
      from: member.epoch,
      to,
      revoking,
    });
  }

  #committed(
    { generationIdOrMemberEpoch: epoch, memberId }: RequestBody["OffsetCommit"],
    { topics }: ResponseBody["OffsetCommit"],
    { place, member: known }: Arrival,
  ): void {
    if (epoch < 0 || known === undefined || known.entered === null) return;
    const committed = topics.flatMap(({ name, partitions }) => {
      const topicId = this.#coordinators.topicId(name);
      const accepted = partitions.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
      return topicId === null ? [] : accepted.map((one) => `${topicId}/${one.partitionIndex}`);
    });
    const member = stateOf(memberId, epoch, known, known.entered);
    this.#observe({ kind: "MemberEpochAccepted", ...place, memberId, epoch, committed, member });
  }

  #termOf(broker: number, group: string, home: number): Term | null {
    const epoch = this.#coordinators.epochOf(broker, home);
    if (epoch === null) return null;
    const key = `${broker}/${epoch} ${group}`;
    return getOrCreate(this.#terms, key, () => ({ generation: null, members: new Map() }));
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

/** A member that uses an epoch has been in it, even if no response has shown that epoch. */
function stateOf(
  clientId: string,
  used: number,
  known: Member | undefined,
  partitions: readonly string[],
): MemberState {
  const before = known?.before ?? null;
  return {
    clientId,
    epoch: Math.max(used, known?.epoch ?? 0),
    before: before === null ? null : Math.max(used, before),
    since: new Map(partitions.map((key) => [key, 0])),
  };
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
