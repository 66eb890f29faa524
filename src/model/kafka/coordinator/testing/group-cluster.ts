/**
 * Test fixture: a cluster with group members that send raw requests. Each member has its own
 * connection, so a waiting JoinGroup blocks no other member.
 */

import type { GroupApi, RequestBody, ResponseBody } from "../../../../protocol/apis.ts";
import type { JoinGroupRequest, JoinGroupResponse } from "../../../../protocol/messages/groups.ts";
import type { ProcessContext } from "../../../../sim/index.ts";
import {
  CONSUMER_PROTOCOL,
  encodeAssignment,
  encodeSubscription,
} from "../../../protocol/consumer-protocol.ts";
import { OFFSETS_TOPIC } from "../../../protocol/internal-topics.ts";
import { InterBrokerChannel } from "../../network/broker-channel.ts";
import { TestCluster, type TestClusterOptions } from "../../testing/test-cluster.ts";

export interface Outcome<A extends GroupApi> {
  /** Undefined until the response arrives, or null if the connection was lost. */
  response: ResponseBody[A] | null | undefined;
}

export class GroupCluster extends TestCluster {
  /** The coordinator of all groups, since the offsets topic has one partition. */
  coordinator = 0;

  constructor(options: TestClusterOptions = {}) {
    const config = { "offsets.topic.num.partitions": 1, ...options.config };
    super({ ...options, config });
    this.boot();
    this.createTopic({ name: "t", numPartitions: 4, replicationFactor: 3 });
    this.findCoordinator();
  }

  /** Retries FindCoordinator until a coordinator has loaded the groups. */
  findCoordinator(group = "g"): void {
    const found = () => {
      const response = this.ask(1, "FindCoordinator", { key: group, keyType: 0 });
      if (response.errorCode !== 0) this.run(0.2);
      else this.coordinator = response.nodeId;
      return response.errorCode === 0;
    };
    while (!found());
    this.until(() => this.of("CoordinatorLoaded").at(-1)?.broker === this.coordinator, 30);
  }

  /** Kills the coordinator and waits for another broker to take over. */
  failOver(): void {
    const old = this.coordinator;
    this.world.kill(this.broker(old));
    this.until(() => this.of("CoordinatorLoaded").at(-1)?.broker !== old, 60);
    this.coordinator = this.of("CoordinatorLoaded").at(-1)?.broker as number;
    this.world.start(this.broker(old));
  }

  get offsetsState(): string {
    return this.state(`${OFFSETS_TOPIC}-0`);
  }

  member(name: string, options: Partial<JoinGroupRequest> = {}): TestMember {
    return new TestMember(this, name, options);
  }
}

export class TestMember {
  readonly #cluster: GroupCluster;
  readonly name: string;
  readonly #options: Partial<JoinGroupRequest>;
  #context: ProcessContext | null = null;
  readonly #connections = new Map<number, InterBrokerChannel>();
  memberId = "";
  generation = -1;

  constructor(cluster: GroupCluster, name: string, options: Partial<JoinGroupRequest>) {
    this.#cluster = cluster;
    this.name = name;
    this.#options = options;
    const factory = (context: ProcessContext) => {
      this.#context = context;
      return {};
    };
    cluster.world.start(cluster.world.addNode({ name, group: "client", factory }));
  }

  send<A extends GroupApi>(api: A, body: RequestBody[A]): Outcome<A> {
    const outcome: Outcome<A> = { response: undefined };
    const { coordinator, brokers } = this.#cluster;
    const context = this.#context as ProcessContext;
    context.enter(() => {
      let connection = this.#connections.get(coordinator);
      if (connection === undefined) {
        const addresses = { nodeOf: (id: number) => brokers[id - 1]?.id };
        connection = new InterBrokerChannel(context, addresses, coordinator, this.name);
        this.#connections.set(coordinator, connection);
      }
      connection.send(api, body, 400_000, (response) => {
        outcome.response = response;
      });
    });
    return outcome;
  }

  ask<A extends GroupApi>(api: A, body: RequestBody[A]): ResponseBody[A] {
    const outcome = this.send(api, body);
    this.#cluster.until(() => outcome.response !== undefined, 400);
    if (outcome.response === null || outcome.response === undefined) throw new Error("no response");
    return outcome.response;
  }

  /** Sends one JoinGroup with the member's current id. */
  join(options: Partial<JoinGroupRequest> = {}): Outcome<"JoinGroup"> {
    const metadata = encodeSubscription({
      topics: ["t"],
      ownedPartitions: [],
      generationId: this.generation,
      rackId: null,
      userData: null,
    });
    return this.send("JoinGroup", {
      groupId: "g",
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 30_000,
      memberId: this.memberId,
      groupInstanceId: null,
      protocolType: CONSUMER_PROTOCOL,
      protocols: [{ name: "range", metadata }],
      ...this.#options,
      ...options,
    });
  }

  /** Obtains a member id first, as clients do, then sends the real JoinGroup. */
  enter(): Outcome<"JoinGroup"> {
    const first = this.join();
    if (this.#options.groupInstanceId != null) return first;
    this.#cluster.until(() => first.response !== undefined, 10);
    this.memberId = first.response?.memberId ?? "";
    return this.join();
  }

  joined(outcome: Outcome<"JoinGroup">): JoinGroupResponse {
    this.#cluster.until(() => outcome.response !== undefined, 400);
    const response = outcome.response as JoinGroupResponse;
    this.memberId = response.memberId;
    this.generation = response.generationId;
    return response;
  }

  /** The leader gives partition i of `t` to member i. */
  sync(response: JoinGroupResponse, options: { readonly silent?: boolean } = {}) {
    const assignments = response.members.map(({ memberId }, partition) => {
      return { memberId, assignment: encodeAssignment([{ topic: "t", partition }]) };
    });
    return this.send("SyncGroup", {
      groupId: "g",
      generationId: this.generation,
      memberId: this.memberId,
      groupInstanceId: this.#options.groupInstanceId ?? null,
      protocolType: null,
      protocolName: null,
      assignments: options.silent === true ? [] : assignments,
    });
  }

  heartbeat(generationId = this.generation): number {
    const groupInstanceId = this.#options.groupInstanceId ?? null;
    const { memberId } = this;
    return this.ask("Heartbeat", { groupId: "g", generationId, memberId, groupInstanceId })
      .errorCode;
  }

  commit(
    offset: number,
    generation = this.generation,
    partitionIndex = 0,
  ): Outcome<"OffsetCommit"> {
    const committedLeaderEpoch = 0;
    const partition = {
      partitionIndex,
      committedOffset: offset,
      committedLeaderEpoch,
      committedMetadata: "",
    };
    return this.send("OffsetCommit", {
      groupId: "g",
      generationIdOrMemberEpoch: generation,
      memberId: generation < 0 ? "" : this.memberId,
      groupInstanceId: generation < 0 ? null : (this.#options.groupInstanceId ?? null),
      topics: [{ name: "t", partitions: [partition] }],
    });
  }

  committed(outcome: Outcome<"OffsetCommit">): number {
    this.#cluster.until(() => outcome.response !== undefined, 60);
    return outcome.response?.topics[0]?.partitions[0]?.errorCode ?? -2;
  }

  /** Returns the offset, or the error code as text. */
  fetch(requireStable = true, partition = 0): number | string {
    const topics = [{ name: "t", partitionIndexes: [partition] }];
    const response = this.ask("OffsetFetch", { groupId: "g", topics, requireStable });
    const found = response.topics[0]?.partitions[0];
    const errorCode = found?.errorCode ?? response.errorCode;
    return errorCode === 0 ? (found?.committedOffset ?? -2) : `error ${errorCode}`;
  }
}

/** Joins and syncs all members. The first one becomes the leader. */
export function formGroup(cluster: GroupCluster, members: readonly TestMember[]): void {
  const joins = members.map((member) => member.enter());
  const joined = members.map((member, i) => member.joined(joins[i] as Outcome<"JoinGroup">));
  const syncs = members.map((member, i) => member.sync(joined[i] as JoinGroupResponse));
  cluster.until(() => syncs.every(({ response }) => response !== undefined), 30);
}
