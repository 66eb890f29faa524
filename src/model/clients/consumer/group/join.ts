/**
 * One attempt to join the next generation: JoinGroup, the assignment if this member leads, then
 * SyncGroup [GRP-83, GRP-86]. It runs in the background, and the next poll picks up the result.
 */

import { ErrorCode } from "../../../../protocol/errors.ts";
import type { GroupProtocol, JoinGroupResponse } from "../../../../protocol/messages/groups.ts";
import type { Bytes } from "../../../../protocol/records.ts";
import type { ProcessContext } from "../../../../sim/index.ts";
import {
  CONSUMER_PROTOCOL,
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from "../../../protocol/consumer-protocol.ts";
import type { TopicPartition } from "../../api.ts";
import type { ConsumerConfig } from "../../config.ts";
import type { MetadataUpdater } from "../../network/metadata-updater.ts";
import type { JoinRequestEnded } from "../../steps.ts";
import type { ConsumerDecisions } from "../decisions.ts";
import { assignmentStep } from "./assignment-steps.ts";
import type { GroupAssignment, GroupMember } from "./assignors.ts";
import type { CoordinatorLink } from "./coordinator-link.ts";
import type { MemberState } from "./member-state.ts";
import { AssignmentFailed, encodeHeld } from "./sticky-assignor.ts";
import type { StrategyName } from "./strategies.ts";

/** Added to the rebalance timeout to allow for network delay [GRP-83]. */
const JOIN_GRACE_MS = 5_000;

export interface JoinParts {
  readonly context: ProcessContext;
  readonly link: CoordinatorLink;
  readonly state: MemberState;
  readonly updater: MetadataUpdater;
  readonly config: ConsumerConfig;
  readonly strategies: readonly StrategyName[];
  readonly decisions: ConsumerDecisions;
  /** Called on the JoinGroup response, to resume heartbeats. */
  readonly joined: () => void;
  /** Called at the end. */
  readonly settled: () => void;
}

/** The subscription that the member sends in JoinGroup. */
export interface Offer {
  readonly topics: readonly string[];
  /** The partitions kept during the rebalance. Empty for eager members. */
  readonly owned: readonly TopicPartition[];
  /** The assignment before this one, for the sticky assignor. */
  readonly previous: {
    readonly partitions: readonly TopicPartition[];
    readonly generation: number;
  };
}

export class JoinAttempt {
  readonly #parts: JoinParts;
  readonly #offer: Offer;
  /** Null while running, then the error code. NETWORK_EXCEPTION if there was no response. */
  errorCode: number | null = null;
  #assignment: Bytes = "";
  /** The partition counts that this member used as leader. */
  assignedBy: ReadonlyMap<string, number> | null = null;
  /** Set while the leader waits for metadata on other members' topics. */
  #leading: JoinGroupResponse | null = null;

  constructor(parts: JoinParts, offer: Offer) {
    this.#parts = parts;
    this.#offer = offer;
  }

  get #instanceId(): string | null {
    return this.#parts.config["group.instance.id"] || null;
  }

  /** What the leader gave to this member. */
  get partitions(): readonly TopicPartition[] {
    return decodeAssignment(this.#assignment);
  }

  send(): void {
    const { context, link, state, config } = this.#parts;
    state.phase = "preparing";
    const requested = state.generation;
    // A join without an ID can be fenced too, and that says nothing about an earlier ID.
    if (requested.memberId === "") state.formerId = "";
    const rebalanceTimeoutMs = config["max.poll.interval.ms"];
    const body = {
      groupId: config["group.id"],
      sessionTimeoutMs: config["session.timeout.ms"],
      rebalanceTimeoutMs,
      memberId: requested.memberId,
      groupInstanceId: this.#instanceId,
      protocolType: CONSUMER_PROTOCOL,
      protocols: this.#protocols(),
    };
    const take = (response: JoinGroupResponse | null) => {
      context.observeStep<JoinRequestEnded>({
        kind: "JoinRequestEnded",
        memberId: response?.memberId || body.memberId,
        errorCode: response?.errorCode,
        protocols: body.protocols,
      });
      if (response === null) this.#end(ErrorCode.NETWORK_EXCEPTION);
      else if (response.errorCode === ErrorCode.NONE) this.#joined(response);
      else this.#rejected(response.errorCode, response.memberId, state.generation === requested);
    };
    const patience = Math.max(config["request.timeout.ms"], rebalanceTimeoutMs + JOIN_GRACE_MS);
    link.request("JoinGroup", body, take, patience);
  }

  #protocols(): GroupProtocol[] {
    const { state, strategies } = this.#parts;
    const { topics, owned, previous } = this.#offer;
    return strategies.map((name) => ({
      name,
      metadata: encodeSubscription({
        topics,
        ownedPartitions: owned,
        generationId: state.generation.id,
        rackId: null,
        userData: name === "sticky" && previous.generation >= 0 ? encodeHeld(previous) : null,
      }),
    }));
  }

  /** Handles a JoinGroup or SyncGroup error, which may reset the member id or coordinator [GRP-86]. */
  #rejected(errorCode: number, memberId: string, unchanged: boolean): void {
    const { link, state } = this.#parts;
    link.handleError(errorCode);
    if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      state.generation = { id: -1, memberId, protocol: null };
    } else if (unchanged) {
      if (errorCode === ErrorCode.ILLEGAL_GENERATION) state.reset(false);
      const gone =
        errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_INSTANCE_ID;
      if (gone) state.reset(true);
    }
    this.#end(errorCode);
  }

  #joined(response: JoinGroupResponse): void {
    const { state, joined } = this.#parts;
    // The heartbeat thread has left the group in the meantime.
    if (state.phase !== "preparing") {
      this.#end(ErrorCode.UNKNOWN_MEMBER_ID);
      return;
    }
    const { generationId: id, memberId, protocolName: protocol } = response;
    state.generation = { id, memberId, protocol };
    state.phase = "completing";
    joined();
    if (response.leader !== memberId) this.#sync([]);
    else this.#lead(response);
  }

  // --- as leader ------------------------------------------------------------------------------------

  /** The partition count of each subscribed topic, or 0 if it does not exist [GRP-85]. */
  #counts({ members }: JoinGroupResponse): Map<string, number> {
    const { metadata } = this.#parts.updater;
    const topics = new Set(members.flatMap((one) => decodeSubscription(one.metadata).topics));
    const counts = new Map<string, number>();
    for (const name of topics) {
      counts.set(name, metadata.topic(name)?.partitions.length ?? 0);
    }
    return counts;
  }

  /** The leader first fetches metadata for any of the group's topics that it does not know. */
  #lead(response: JoinGroupResponse): void {
    const { updater } = this.#parts;
    const topics = new Set(
      response.members.flatMap((one) => decodeSubscription(one.metadata).topics),
    );
    let requested = false;
    for (const topic of topics) if (updater.addTopic(topic)) requested = true;
    if (requested) this.#leading = response;
    else this.#assign(response);
  }

  /** Runs an assignment that was waiting for metadata. */
  metadataUpdated(): void {
    const leading = this.#leading;
    this.#leading = null;
    if (leading !== null) this.#assign(leading);
  }

  #assign(response: JoinGroupResponse): void {
    this.assignedBy = this.#counts(response);
    if (response.skipAssignment) {
      this.#sync([]);
      return;
    }
    const counts = new Map([...this.assignedBy].filter(([, count]) => count > 0));
    const members = response.members.map(({ memberId, groupInstanceId, metadata }): GroupMember => {
      return { memberId, groupInstanceId, subscription: decodeSubscription(metadata) };
    });
    const { context, config, decisions } = this.#parts;
    const strategy = response.protocolName as StrategyName;
    const assign = decisions.assignorOf(strategy);
    let assignment: GroupAssignment;
    try {
      assignment = assign(counts, members);
    } catch (error) {
      if (!(error instanceof AssignmentFailed)) throw error;
      // Poll throws, and the next one joins again.
      this.#end(ErrorCode.UNKNOWN_SERVER_ERROR);
      return;
    }
    context.observeStep(assignmentStep(config["group.id"], strategy, counts, members, assignment));
    const assignments = [...assignment].map(([memberId, partitions]) => {
      return { memberId, assignment: encodeAssignment(partitions) };
    });
    this.#sync(assignments);
  }

  // --- sync -----------------------------------------------------------------------------------------

  #sync(assignments: readonly { readonly memberId: string; readonly assignment: Bytes }[]): void {
    const { link, state, config } = this.#parts;
    const requested = state.generation;
    if (state.phase !== "completing" || !link.ready()) {
      this.#end(ErrorCode.NETWORK_EXCEPTION);
      return;
    }
    const body = {
      ...state.identity(config["group.id"], this.#instanceId),
      protocolType: CONSUMER_PROTOCOL,
      protocolName: requested.protocol,
      assignments,
    };
    link.request("SyncGroup", body, (response) => {
      if (response === null) this.#end(ErrorCode.NETWORK_EXCEPTION);
      else if (response.errorCode !== ErrorCode.NONE) {
        this.#rejected(response.errorCode, requested.memberId, state.generation === requested);
      } else {
        this.#assignment = response.assignment;
        // Skip this if a heartbeat has reset the member in the meantime.
        if (state.generation === requested && state.phase === "completing") {
          state.phase = "stable";
          state.rejoinNeeded = false;
        }
        this.#end(ErrorCode.NONE);
      }
    });
  }

  #end(errorCode: number): void {
    this.errorCode = errorCode;
    this.#parts.settled();
  }
}
