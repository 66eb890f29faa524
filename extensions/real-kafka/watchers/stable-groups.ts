/**
 * Determines whether a real classic group still matches its last record. The log does not show the start of
 * a rebalance, so each cause is ruled out: a join, a leave, a missing SyncGroup and an expired session.
 */
import type { StoredGroup } from "../../../src/model/kafka/coordinator/offset-records.ts";
import type { GroupSnapshot } from "../../../src/model/kafka/coordinator/request-steps.ts";
import type { MemberKept } from "../../../src/model/kafka/coordinator/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import { MILLISECOND, type Micros } from "../../../src/sim/index.ts";

/** The share of a session that is certain to last. Kafka's timers round, and clocks drift. */
const CERTAIN_SHARE = 0.9;

export class StableGroups {
  /** The time of each synced member's last request, or null if a join or leave has followed. */
  readonly #heard = new WeakMap<StoredGroup, Map<string, Micros | null>>();
  /** By member ID: how many of its requests are open, and when that last changed. */
  readonly #contacts = new Map<string, { readonly open: number; readonly at: Micros }>();
  #trustsClocks = true;

  distrustClocks(): void {
    this.#trustsClocks = false;
  }

  /** Counts a member's requests in flight. `change` is 1 for a request and -1 for a response. */
  contacted(memberId: string, change: 1 | -1, at: Micros): void {
    this.#contacts.set(memberId, { open: (this.#contacts.get(memberId)?.open ?? 0) + change, at });
  }

  /** The members whose sessions run, each with the latest time at which it can have been renewed. */
  sessions(group: StoredGroup): Pick<MemberKept, "memberId" | "since" | "sessionTimeoutMs">[] {
    return group.members.flatMap(({ memberId, sessionTimeoutMs }) => {
      const contact = this.#contacts.get(memberId);
      const runs = contact?.open === 0 && this.#heard.get(group)?.get(memberId) != null;
      return runs ? [{ memberId, sessionTimeoutMs, since: contact.at }] : [];
    });
  }

  /** A member asks to join or to leave. */
  disturbed(group: StoredGroup): void {
    const heard = this.#heard.get(group);
    for (const memberId of heard?.keys() ?? []) heard?.set(memberId, null);
  }

  /** `arrivedAt` is null if a join or a leave overlapped with the request. */
  accepted(
    group: StoredGroup,
    { api, body }: RequestFrame<"SyncGroup" | "Heartbeat">,
    arrivedAt: Micros | null,
  ): void {
    if (body.generationId !== group.generation) return;
    const heard = this.#heard.get(group) ?? new Map<string, Micros | null>();
    this.#heard.set(group, heard);
    if (api === "SyncGroup" || heard.has(body.memberId)) heard.set(body.memberId, arrivedAt);
  }

  /** Returns null if the group may have begun to rebalance by this time. */
  snapshot(group: StoredGroup, at: Micros): GroupSnapshot | null {
    const heard = this.#heard.get(group);
    if (heard === undefined || !this.#trustsClocks) return null;
    for (const { memberId, sessionTimeoutMs } of group.members) {
      const silence = at - (heard.get(memberId) ?? -Infinity);
      if (silence > sessionTimeoutMs * MILLISECOND * CERTAIN_SHARE) return null;
    }
    const members = group.members.map(({ memberId, groupInstanceId: instanceId, assignment }) => {
      return { memberId, instanceId, assignment, protocols: [] };
    });
    const { generation, leader: leaderId } = group;
    return { state: "Stable", generation, leaderId, pending: [], members, consumer: null };
  }
}
