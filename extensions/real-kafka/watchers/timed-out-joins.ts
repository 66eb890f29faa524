/**
 * Notices when a real coordinator adds a classic member to a consumer group, and the write is replicated only
 * after its timeout. The member then has no session. It may have died before the response, so this reads
 * the log.
 */
import type { ClassicJoinEnded } from "../../../src/model/kafka/coordinator/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import { OFFSETS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { ApiName, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { Record } from "../../../src/protocol/records.ts";
import type { Micros, World } from "../../../src/sim/index.ts";

/** The type of a ConsumerGroupMemberMetadata record, with which its key starts. */
const MEMBER_RECORD = "\x00\x05";

/** A member that has not joined successfully yet. */
interface Join {
  readonly member: Omit<ClassicJoinEnded, "kind" | "lacksSession">;
  readonly arrivedAt: Micros;
  /** The position of the member's record in `__consumer_offsets`, or null until it is written. */
  written: { readonly home: number; readonly offset: number } | null;
  lacksSession: boolean;
}

export class TimedOutJoins {
  readonly #world: Pick<World, "observers" | "now">;
  readonly #observe: (step: ClassicJoinEnded) => void;
  /** By member ID, or by instance ID if a static member has none yet. */
  readonly #joins = new Map<string, Join>();
  /** The member IDs that have had a session. */
  readonly #admitted = new Set<string>();

  /** `timeout` is `offsets.commit.timeout.ms`. */
  constructor(
    world: Pick<World, "observers" | "now">,
    timeout: Micros,
    observe: (step: ClassicJoinEnded) => void,
  ) {
    this.#world = world;
    this.#observe = observe;
    world.observers.on("LogAppended", ({ topic, partition: home, broker, batch, asLeader }) => {
      if (topic !== OFFSETS_TOPIC || !asLeader) return;
      for (const join of this.#joins.values()) {
        if (join.member.broker !== broker || !batch.records.some((one) => adds(one, join)))
          continue;
        join.written ??= { home, offset: batch.baseOffset };
      }
    });
    world.observers.on("HighWatermarkMoved", ({ topic, partition, broker, to }, _node, at) => {
      if (topic !== OFFSETS_TOPIC) return;
      for (const [key, join] of this.#joins) {
        const { member, written, arrivedAt, lacksSession } = join;
        if (lacksSession || member.broker !== broker) continue;
        if (written?.home !== partition || to <= written.offset) continue;
        if (at - arrivedAt < timeout) this.#joins.delete(key);
        else {
          join.lacksSession = true;
          observe({
            kind: "ClassicJoinEnded",
            ...member,
            lacksSession: true,
            wasReplicatedLate: true,
          });
        }
      }
    });
    // Loading a group starts a session for every member.
    world.observers.on("BecameLeader", ({ topic, partition }) => {
      if (topic !== OFFSETS_TOPIC) return;
      for (const [key, { written }] of this.#joins) if (written?.home === partition) this.#end(key);
    });
  }

  requested(broker: number, request: RequestFrame): void {
    if (request.api !== "JoinGroup") return;
    const memberId = keyOf(request.body);
    if (memberId === "" || this.#admitted.has(memberId)) return;
    if (this.#joins.get(memberId)?.written != null) return;
    const member = { broker, group: request.body.groupId, memberId, clientId: request.clientId };
    const arrivedAt = this.#world.now;
    this.#joins.set(memberId, { member, arrivedAt, written: null, lacksSession: false });
  }

  responded(_broker: number, request: RequestFrame, response: ResponseBody[ApiName]): void {
    if (request.api !== "JoinGroup") return;
    const { errorCode, memberId } = response as ResponseBody["JoinGroup"];
    if (errorCode !== ErrorCode.NONE) return;
    this.#admitted.add(memberId);
    this.#end(keyOf(request.body));
  }

  #end(key: string): void {
    const join = this.#joins.get(key);
    this.#joins.delete(key);
    if (join?.lacksSession !== true) return;
    this.#observe({ kind: "ClassicJoinEnded", ...join.member, lacksSession: false });
  }
}

function keyOf(join: { readonly memberId: string; readonly groupInstanceId: string | null }) {
  return join.memberId || (join.groupInstanceId ?? "");
}

/** The record's key has the member ID, and its value has the instance ID. */
function adds({ key, value }: Record, { member: { group, memberId } }: Join): boolean {
  if (key === null || value === null) return false;
  if (!key.startsWith(MEMBER_RECORD) || !key.includes(group)) return false;
  return key.includes(memberId) || value.includes(memberId);
}
