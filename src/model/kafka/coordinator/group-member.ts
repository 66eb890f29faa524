/** The coordinator's state for one group member [GRP-11]. */

import type {
  GroupProtocol,
  JoinGroupRequest,
  JoinGroupResponse,
  SyncGroupResponse,
} from "../../../protocol/messages/groups.ts";
import type { Bytes } from "../../../protocol/records.ts";
import type { Timer } from "../../../sim/index.ts";

export type JoinCallback = (response: JoinGroupResponse) => void;
export type SyncCallback = (response: SyncGroupResponse) => void;

/** The client that sent a request. */
export interface Caller {
  readonly clientId: string;
  readonly clientHost: string;
}

export class Member {
  /** Changes when a static member rejoins [GRP-33]. */
  memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  protocols: readonly GroupProtocol[];
  assignment: Bytes = "";
  /** The callback of a JoinGroup that is waiting for other members. */
  respondToJoin: JoinCallback | null = null;
  /** The callback of a SyncGroup that is waiting for the leader's assignment. */
  respondToSync: SyncCallback | null = null;
  /** The member has not received a JoinGroup response yet, so it cannot send heartbeats. */
  isNew = false;
  /** The session timeout, set by `Rebalances`. */
  session: Timer | null = null;

  constructor(
    memberId: string,
    { clientId, clientHost }: Caller,
    request: Pick<
      JoinGroupRequest,
      "groupInstanceId" | "rebalanceTimeoutMs" | "sessionTimeoutMs" | "protocols"
    >,
  ) {
    this.memberId = memberId;
    this.clientId = clientId;
    this.clientHost = clientHost;
    this.groupInstanceId = request.groupInstanceId;
    this.rebalanceTimeoutMs = request.rebalanceTimeoutMs;
    this.sessionTimeoutMs = request.sessionTimeoutMs;
    this.protocols = request.protocols;
  }

  get isStatic(): boolean {
    return this.groupInstanceId !== null;
  }

  /** The member's metadata for `protocol`. */
  metadata(protocol: string | null): Bytes {
    return this.protocols.find(({ name }) => name === protocol)?.metadata ?? "";
  }

  /** Same assignors in the same order with identical bytes [GRP-34]. */
  matches(protocols: readonly GroupProtocol[]): boolean {
    if (protocols.length !== this.protocols.length) return false;
    return protocols.every(({ name, metadata }, i) => {
      const own = this.protocols[i] as GroupProtocol;
      return own.name === name && own.metadata === metadata;
    });
  }

  /** The member's preferred protocol among `candidates`. */
  vote(candidates: readonly string[]): string {
    const choice = this.protocols.find(({ name }) => candidates.includes(name));
    if (choice === undefined) throw new Error(`${this.memberId} supports no common protocol`);
    return choice.name;
  }
}
