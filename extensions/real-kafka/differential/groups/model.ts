/** The model's group coordinator in isolation, plus the responses that its clients have received. */

import type { BrokerConfig } from "../../../../src/model/kafka/config.ts";
import type { MetadataView } from "../../../../src/model/kafka/contracts.ts";
import {
  GroupCoordinator,
  type GroupCoordinatorOptions,
} from "../../../../src/model/kafka/coordinator/group-coordinator.ts";
import { kafkaDecisions } from "../../../../src/model/kafka/releases.ts";
import {
  CONSUMER_PROTOCOL,
  encodeSubscription,
  type MemberSubscription,
} from "../../../../src/model/protocol/consumer-protocol.ts";
import { type RequestFrame, requestFrame } from "../../../../src/model/protocol/frame.ts";
import { OFFSETS_TOPIC } from "../../../../src/model/protocol/internal-topics.ts";
import type { ReplacedByVariant } from "../../../../src/model/variants/registry.ts";
import type { GroupApi, RequestBody, ResponseBody } from "../../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../../src/protocol/errors.ts";
import { MILLISECOND, type RandomStream } from "../../../../src/sim/index.ts";
import { getOrCreate } from "../../../../src/util/maps.ts";
import { formatError } from "../errors.ts";
import { ManualTime } from "../manual-time.ts";
import type { ModelSide } from "../subject.ts";
import { OnePartition } from "./replicas.ts";
import type { GroupStep, Join, MemberRequest, OffsetsRequest, Sender, Sync } from "./requests.ts";
import { brief, ScriptedRandom, whole } from "./scripted-random.ts";

export const groupId = "g";
const PARTITIONS = ["a", "b"].map((name) => ({ name, partitionIndexes: [0] }));

export interface Client {
  member: string;
  generation: number;
  /** For the group leader, the members listed in its JoinGroup response. */
  assigns: string;
  /** The last assignment that it received. */
  assigned?: string;
  /** The next action of a real consumer. */
  next: "join" | "sync" | "heartbeat" | "wait";
}

export class GroupModel implements ModelSide<GroupStep> {
  joins = 0;
  readonly #clients = new Map<string, Client>();
  protected readonly time = new ManualTime();
  readonly #chance = new ScriptedRandom();
  readonly #replicas: OnePartition;
  readonly #options: GroupCoordinatorOptions;
  protected coordinator: GroupCoordinator;
  #responses: string[] = [];

  constructor(
    config: BrokerConfig,
    variant: ReplacedByVariant,
    metadata: Partial<MetadataView> = { contains: () => true },
  ) {
    const context = this.time.context(this.#chance as unknown as RandomStream);
    this.#replicas = new OnePartition(context);
    const broker = { replicas: this.#replicas, metadata };
    this.#options = {
      ...(broker as unknown as Pick<GroupCoordinatorOptions, keyof typeof broker>),
      ...{ context, config, brokerId: 0, decisions: kafkaDecisions(config, variant).groups },
    };
    this.coordinator = this.#load();
  }

  get isOpen(): boolean {
    return this.#chance.isOpen;
  }

  client(name: string): Client {
    return getOrCreate(this.#clients, name, () => ({
      member: "",
      generation: -1,
      assigns: "",
      next: "join",
    }));
  }

  decide(step: GroupStep): string {
    return this.during(step.kind === "wait" ? step.ms : 1, () => this.#execute(step));
  }

  /** Lets time pass, then runs `action`. Returns all responses that were sent meanwhile. */
  protected during(ms: number, action: () => void): string {
    this.#responses = [];
    this.time.advance(ms * MILLISECOND);
    action();
    this.time.advance(0);
    return this.#responses.sort().join("; ") || "-";
  }

  #execute(step: GroupStep): void {
    if (step.kind === "replicas") this.#replicas.followers = step.are;
    else if (step.kind === "move") this.#move();
    else if (step.kind === "join") this.#join(step);
    else if ("member" in step) this.#asMember(step);
    else if (step.kind !== "wait") this.#aboutOffsets(step);
  }

  protected subscription({ topic }: Join): Pick<MemberSubscription, "topics" | "ownedPartitions"> {
    return { topics: [topic], ownedPartitions: [] };
  }

  /** The bytes that the leader's SyncGroup request has for the member at this index. */
  protected assignment({ assigns, generation }: Sync, index: number): string {
    return `${assigns.split(",")[index]}@${generation}`;
  }

  protected formatAssignment(assignment: string): string {
    return assignment;
  }

  /** Moves the coordinator to a broker that has the whole log. */
  #move(): void {
    this.#replicas.respondToAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.coordinator.resigned(OFFSETS_TOPIC, 0, 1);
    this.time.hurryNewest();
    this.coordinator.shutdown();
    this.coordinator = this.#load();
  }

  #load(): GroupCoordinator {
    const coordinator = new GroupCoordinator(this.#options);
    coordinator.elected(OFFSETS_TOPIC, 0, 0);
    this.time.hurryNewest();
    this.#replicas.followers = "following";
    return coordinator;
  }

  protected send<A extends GroupApi>(
    clientId: string,
    api: A,
    body: RequestBody[A],
    responded: (response: ResponseBody[A]) => void,
  ): void {
    const frame = requestFrame(api, 0, clientId, body) as RequestFrame<GroupApi>;
    this.coordinator.handle(frame, { clientId, clientHost: "" }, (response) =>
      responded(response as ResponseBody[A]),
    );
  }

  /** A response is attributed to the step during which it arrives. */
  protected ask<A extends GroupApi>(
    { client, kind }: { readonly client: string; readonly kind: string },
    api: A,
    body: RequestBody[A],
    words: (response: ResponseBody[A]) => string,
  ): void {
    this.send(client, api, body, (response) => {
      this.#responses.push(`${client} ${kind} ${words(response)}`);
    });
  }

  #join(step: Join): void {
    this.joins++;
    this.#chance.setNextUuid(step.uuid);
    // Responses to the client's earlier requests go to a closed connection.
    const client: Client = { ...this.client(step.client), member: step.member, next: "wait" };
    this.#clients.set(step.client, client);
    const unused = { generationId: -1, rackId: null, userData: null };
    const metadata = encodeSubscription({ ...this.subscription(step), ...unused });
    const request = {
      groupId,
      ...identityOf(step),
      protocolType: CONSUMER_PROTOCOL,
      protocols: step.protocols.split(",").map((name) => ({ name, metadata })),
      sessionTimeoutMs: step.session,
      rebalanceTimeoutMs: step.rebalance,
      ...(step.old ? { requireKnownMemberId: false as const } : {}),
    };
    this.ask(step, "JoinGroup", request, (response) => {
      const { errorCode, memberId, generationId, protocolName, leader, members } = response;
      if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) client.member = brief(memberId);
      if (errorCode !== ErrorCode.NONE) return heed(client, errorCode);
      client.member = brief(memberId);
      client.generation = generationId;
      client.assigns = members.map((one) => brief(one.memberId)).join();
      client.next = "sync";
      const skip = response.skipAssignment ? " skip" : "";
      return `as=${client.member} generation=${generationId} ${protocolName} leader=${brief(leader)} members=${members.length}${skip}`;
    });
  }

  #asMember(step: MemberRequest): void {
    const client = this.client(step.client);
    const from = { groupId, generationId: step.generation, ...identityOf(step) };
    if (step.kind === "sync") {
      const assignments = step.assigns
        .split(",")
        .map((member, i) => ({ memberId: whole(member), assignment: this.assignment(step, i) }));
      const request = { ...from, protocolType: null, protocolName: null, assignments };
      client.next = "wait";
      this.ask(step, "SyncGroup", request, ({ errorCode, assignment }) => {
        client.next = "heartbeat";
        if (errorCode === ErrorCode.NONE) client.assigned = this.formatAssignment(assignment);
        return `${heed(client, errorCode)} [${this.formatAssignment(assignment)}]`;
      });
    } else if (step.kind === "commit") {
      const partition = {
        partitionIndex: step.partition ?? 0,
        committedLeaderEpoch: -1,
        committedMetadata: "",
      };
      const topics = [
        { name: step.topic, partitions: [{ ...partition, committedOffset: step.offset }] },
      ];
      const request = {
        ...from,
        generationIdOrMemberEpoch: step.generation,
        topics,
        ...(step.version === 9 && { knowsMemberEpochs: true as const }),
      };
      this.ask(step, "OffsetCommit", request, (response) =>
        firstError(response.topics[0]?.partitions),
      );
    } else if (step.kind === "heartbeat") {
      this.ask(step, "Heartbeat", from, ({ errorCode }) => heed(client, errorCode));
    } else {
      this.#clients.delete(step.client);
      this.ask(step, "LeaveGroup", { groupId, members: [identityOf(step)] }, (response) =>
        firstError([response, ...response.members]),
      );
    }
  }

  #aboutOffsets(step: OffsetsRequest): void {
    if (step.kind === "deleteOffset") {
      const topics = [{ name: step.topic, partitions: [{ partitionIndex: 0 }] }];
      this.ask(step, "OffsetDelete", { groupId, topics }, (response) =>
        firstError([response, ...(response.topics[0]?.partitions ?? [])]),
      );
    } else if (step.kind === "deleteGroup") {
      this.ask(step, "DeleteGroups", { groupsNames: [groupId] }, ({ results }) =>
        firstError(results),
      );
    } else {
      const sender = { memberId: step.memberId ?? null, memberEpoch: step.epoch ?? -1 };
      const request = { groupId, topics: PARTITIONS, requireStable: true, ...sender };
      this.ask(step, "OffsetFetch", request, offsetsOf);
    }
  }

  /** The state as an admin client sees it. */
  state(): string {
    const parts: string[] = [];
    this.send("", "DescribeGroups", { groups: [groupId] }, ({ groups }) => {
      for (const { groupState, protocolType, protocolData, members } of groups) {
        const all = members
          .map((one) => `${brief(one.memberId)}[${this.formatAssignment(one.memberAssignment)}]`)
          .sort();
        parts.push(
          `group state=${groupState} type=${protocolType} protocol=${protocolData} members=${all}`,
        );
      }
    });
    const request = { groupId, topics: PARTITIONS, requireStable: false };
    this.send("", "OffsetFetch", request, (response) =>
      parts.push(`offsets ${offsetsOf(response)}`),
    );
    return parts.join(" | ");
  }
}

function identityOf({ member, instance }: Sender) {
  return { memberId: whole(member), groupInstanceId: instance ?? null };
}

/** After an error a client rejoins, as a new member if necessary. */
function heed(client: Client, errorCode: number): string {
  if (errorCode !== ErrorCode.NONE) client.next = "join";
  if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_INSTANCE_ID)
    client.member = "";
  return formatError(errorCode);
}

function firstError(parts: readonly { readonly errorCode: number }[] = []): string {
  return formatError(
    parts.find(({ errorCode }) => errorCode !== ErrorCode.NONE)?.errorCode ?? ErrorCode.NONE,
  );
}

function offsetsOf({ errorCode, topics }: ResponseBody["OffsetFetch"]): string {
  if (errorCode !== ErrorCode.NONE) return formatError(errorCode);
  const words = topics.flatMap(({ name, partitions }) =>
    partitions.map(
      (one) =>
        `${name}=${one.errorCode === ErrorCode.NONE ? one.committedOffset : formatError(one.errorCode)}`,
    ),
  );
  return words.join(" ");
}
