/**
 * A broker's classic group coordinator: wires up its components and dispatches group requests to
 * them.
 */

import type { GroupApi, ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  DescribedGroup,
  ListGroupsRequest,
  ListGroupsResponse,
} from "../../../protocol/messages/groups.ts";
import type {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from "../../../protocol/messages/transactions.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import { OFFSETS_TOPIC } from "../../protocol/internal-topics.ts";
import type { BrokerConfig } from "../config.ts";
import type { MetadataView } from "../contracts.ts";
import type { ReplicaManager } from "../replica/replica-manager.ts";
import type { GroupDecisions } from "./decisions.ts";
import { GroupCleanup } from "./group-cleanup.ts";
import type { Caller } from "./group-member.ts";
import { type CoordinatorParts, GroupTable } from "./group-table.ts";
import { MemberResponses } from "./member-responses.ts";
import { Membership } from "./membership.ts";
import { OffsetRequests } from "./offset-requests.ts";
import { OffsetsTopic } from "./offsets-topic.ts";
import { PartitionLoader } from "./partition-loader.ts";
import { Rebalances } from "./rebalances.ts";
import { TransactionalCommits } from "./transactional-commits.ts";

export interface GroupCoordinatorOptions {
  readonly context: ProcessContext;
  readonly brokerId: number;
  readonly config: BrokerConfig;
  readonly decisions: GroupDecisions;
  readonly metadata: MetadataView;
  readonly replicas: ReplicaManager;
}

export type Answer = (response: ResponseBody[GroupApi]) => void;

export class GroupCoordinator {
  readonly topic: OffsetsTopic;
  readonly #decisions: GroupDecisions;
  readonly #table: GroupTable;
  readonly #rebalances: Rebalances;
  readonly #members: MemberResponses;
  readonly #offsets: OffsetRequests;
  readonly #cleanup: GroupCleanup;
  readonly #loader: PartitionLoader;
  readonly #transactions: TransactionalCommits;

  constructor(options: GroupCoordinatorOptions) {
    const { context, config, replicas, decisions } = options;
    this.#decisions = decisions;
    this.topic = new OffsetsTopic(context, config, replicas, decisions);
    const parts: CoordinatorParts = { ...options, topic: this.topic };
    this.#table = new GroupTable(parts);
    const rebalances = new Rebalances(parts, this.#table);
    this.#rebalances = rebalances;
    const membership = new Membership(parts, this.#table, rebalances);
    this.#members = new MemberResponses(parts, this.#table, membership);
    this.#offsets = new OffsetRequests(parts, this.#table, rebalances);
    this.#cleanup = new GroupCleanup(parts, this.#table);
    this.#loader = new PartitionLoader(parts, this.#table, rebalances);
    this.#transactions = new TransactionalCommits(parts, this.#table, replicas);
  }

  // --- notifications from the broker -------------------------------------------------------------

  /** A local replica became leader. */
  elected(topic: string, partition: number, leaderEpoch: number): void {
    if (topic !== OFFSETS_TOPIC) return;
    this.#cleanup.start();
    this.#loader.elected(partition, leaderEpoch);
  }

  /** A local replica became a follower in a new epoch, or was removed. */
  resigned(topic: string, partition: number, leaderEpoch: number): void {
    if (topic === OFFSETS_TOPIC) this.#loader.resigned(partition, leaderEpoch);
  }

  partitionsDeleted(
    partitions: readonly { readonly topic: string; readonly partition: number }[],
  ): void {
    if (this.#table.all.length > 0) this.#cleanup.topicDeleted(partitions);
  }

  shutdown(): void {
    this.#table.deactivate();
    this.#cleanup.stop();
    for (const group of this.#table.all) this.#rebalances.silence(group);
  }

  /** Handles TxnOffsetCommit. The offsets take effect at the commit marker. */
  commitInTransaction(
    request: TxnOffsetCommitRequest,
    answer: (response: TxnOffsetCommitResponse) => void,
  ): void {
    this.#transactions.commit(request, answer);
  }

  /** A transaction marker was written to a partition of `__consumer_offsets`. */
  transactionEnded(
    partition: number,
    producerId: number,
    committed: boolean,
    done: () => void,
  ): void {
    this.#loader.afterwards(partition, () => {
      this.#transactions.ended(partition, producerId, committed);
      done();
    });
  }

  // --- requests -------------------------------------------------------------------------------------

  /** Responds immediately, or later if the request waits for other members or replication. */
  handle(frame: RequestFrame<GroupApi>, caller: Caller, answer: Answer): void {
    const response = this.#respond(frame, caller, answer);
    if (response !== null) answer(response);
  }

  /** Returns null if the response is sent later through `answer`. */
  #respond(
    frame: RequestFrame<GroupApi>,
    caller: Caller,
    answer: Answer,
  ): ResponseBody[GroupApi] | null {
    switch (frame.api) {
      case "JoinGroup":
        return this.#members.join(frame.body, caller, answer);
      case "SyncGroup":
        return this.#members.sync(frame.body, answer);
      case "Heartbeat":
        return this.#members.heartbeat(frame.body, answer);
      case "LeaveGroup":
        return this.#members.leave(frame.body, answer);
      case "OffsetCommit":
        return this.#offsets.commit(frame.body, caller.clientId, answer);
      case "OffsetFetch":
        return this.#offsets.fetch(frame.body, caller.clientId, answer);
      case "ListGroups":
        return this.#list(frame.body);
      case "DescribeGroups":
        return { groups: frame.body.groups.map((id) => this.#describe(id)) };
      case "DeleteGroups":
        return this.#cleanup.deleteGroups(frame.body);
      case "OffsetDelete":
        return this.#cleanup.deleteOffsets(frame.body);
      case "FindCoordinator":
        throw new Error("FindCoordinator is handled by the broker, not by the coordinator");
      default:
        return frame satisfies never;
    }
  }

  #list({ statesFilter }: ListGroupsRequest): ListGroupsResponse {
    const loading = this.#table.loading.size > 0;
    const wanted = statesFilter.map((state) => state.toLowerCase());
    const groups = this.#table.all.filter(
      ({ state }) => wanted.length === 0 || wanted.includes(state.toLowerCase()),
    );
    return {
      errorCode: loading ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NONE,
      groups: groups.map(({ id: groupId, protocolType, state: groupState }) => {
        return { groupId, protocolType: protocolType ?? "", groupState };
      }),
    };
  }

  /** An unknown group is described as Dead. */
  #describe(groupId: string): DescribedGroup {
    const errorCode = this.#table.admit(groupId, true);
    const group = errorCode === ErrorCode.NONE ? this.#table.get(groupId) : undefined;
    const showsAssignment = group?.is("Stable") || this.#decisions.describesPreviousAssignment();
    const groupState = errorCode === ErrorCode.NONE ? (group?.state ?? "Dead") : "";
    return {
      errorCode,
      groupId,
      groupState,
      protocolType: group?.protocolType ?? "",
      protocolData: group?.is("Stable") ? (group.protocolName ?? "") : "",
      members: [...(group?.members.values() ?? [])].map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        memberMetadata: group?.is("Stable") ? member.metadata(group.protocolName) : "",
        memberAssignment: showsAssignment ? member.assignment : "",
      })),
    };
  }
}
