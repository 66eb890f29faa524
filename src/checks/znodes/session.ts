/**
 * Finds a place in the committed states for each reply and event of one session. It always takes the earliest
 * one, which leaves the most room for the rest, so a finding means that no placement exists.
 */
import { formatZxid, ZkCode } from "../../model/zookeeper/txn.ts";
import {
  COMPARED_STAT,
  formatCode,
  isUpdate,
  partsOf,
  type SessionHistory,
  type ZnodeCall,
  type ZnodeRead,
  type ZnodeReply,
  type ZnodeUpdate,
} from "../../observe/history/znodes.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import { failure } from "../problem.ts";
import type { ZnodeChecks } from "./guarantees.ts";
import type { Version, Znode, ZnodeStates } from "./states.ts";
import { SessionWatches } from "./watches.ts";
import { describeCall } from "./writes.ts";

export interface Evidence {
  readonly states: ZnodeStates;
  readonly produced: ReadonlyMap<ZnodeCall, number>;
  /** The newest state that a write had produced which was acknowledged before this time. */
  acknowledgedBefore(time: Micros): number;
  readonly maxStaleness: Micros;
  readonly checks: ZnodeChecks;
}

type Reply = NonNullable<ZnodeCall["reply"]>;

export class SessionChecker {
  staleReads = 0;
  readonly #session: SessionHistory;
  readonly #evidence: Evidence;
  readonly #watches: SessionWatches;
  /** The replies have shown the session at least this state. */
  #state = 0;
  /** The same for its watches. It binds only reads, because a write triggers watches before its reply. */
  #notified = 0;
  #lastSync: ZnodeCall | null = null;
  #lastAnswered = -1;

  constructor(session: SessionHistory, evidence: Evidence) {
    this.#session = session;
    this.#evidence = evidence;
    this.#watches = new SessionWatches(
      session,
      evidence.states,
      evidence.checks.WatchesFireInOrder,
    );
  }

  run(): void {
    for (const event of this.#session.events) {
      if (event.type === "disconnected") this.#watches.disconnected();
      else if (event.type === "watchesRestored") this.#watches.restored(event.zxid);
      else if (event.type === "watch")
        this.#notified = Math.max(
          this.#notified,
          this.#watches.fired(event.call, event.event, event.at),
        );
      else this.#replied(event.call, event.call.reply as Reply);
    }
  }

  #replied(call: ZnodeCall, reply: Reply): void {
    const { request } = call;
    const { ZnodeWritesInOrder, SyncCatchesUp } = this.#evidence.checks;
    const place = this.#session.calls.indexOf(call, this.#lastAnswered + 1);
    if (ZnodeWritesInOrder.holds(place >= 0)) this.#lastAnswered = place;
    else
      ZnodeWritesInOrder.fail(
        reply.at,
        failure("reply", this.#about(call, "got its reply after a later request")),
      );
    if (isUpdate(request)) {
      this.#advance(this.#placeWrite(call, request, reply));
      this.#watches.reached(this.#state, reply.at);
    } else if (request.op !== "sync") {
      const seen = this.#placeRead(call, request, reply);
      this.#advance(seen?.from ?? 0);
      this.#watches.reached(this.#state, reply.at, seen?.znode ? request.path : undefined);
      if (request.watch && (reply.code === ZkCode.OK || request.op === "exists"))
        this.#watches.add(call, request, seen, reply.at);
    } else if (reply.code === ZkCode.OK) this.#lastSync = call;
    else
      SyncCatchesUp.fail(
        reply.at,
        failure("error", this.#about(call, `failed with ${formatCode(reply.code)}`)),
      );
  }

  #placeWrite(call: ZnodeCall, update: ZnodeUpdate, { code, at }: Reply): number {
    const { states, produced, checks } = this.#evidence;
    const state = produced.get(call);
    if (state !== undefined) {
      if (!checks.ZnodeWritesInOrder.holds(state > this.#state))
        checks.ZnodeWritesInOrder.fail(
          at,
          failure(
            "overtook",
            this.#about(call, "took effect before an earlier request of its session"),
          ),
        );
      return state;
    }
    // `ZnodeWritesPersist` reports an acknowledged write that has no place.
    if (code === ZkCode.OK && update.op !== "delete") return 0;
    checks.ZnodeVersionsHonored.evaluated++;
    const first = Math.max(this.#state, states.currentAt(call.sentAt - 1));
    for (let before = first; before <= states.currentAt(at); before++) {
      if (states.resultAt(partsOf(update), before) !== code) continue;
      if (update.op !== "delete" || code !== ZkCode.OK) return before;
      if (states.znodeAt(update.path, before + 1) === null) return before + 1;
    }
    const problem = `returned ${formatCode(code)}, which no state explains while it was in flight`;
    checks.ZnodeVersionsHonored.fail(at, failure("result", this.#about(call, problem)));
    return 0;
  }

  #placeRead(call: ZnodeCall, read: ZnodeRead, reply: Reply): Version | null {
    const { states, checks, maxStaleness, acknowledgedBefore } = this.#evidence;
    const { at } = reply;
    const findFrom = (state: number): Version | null =>
      states.find(read.path, state, states.currentAt(at), (znode) => shows(read, reply, znode));
    const returned = (problem: string): string =>
      this.#about(call, `returned ${formatReply(reply)}, ${problem}`);
    this.#advance(this.#notified);
    const seen = findFrom(this.#state);
    if (!checks.ZnodeReadsCommitted.holds(seen !== null || findFrom(0) !== null)) {
      checks.ZnodeReadsCommitted.fail(
        at,
        returned("which the committed writes had never produced"),
      );
      return null;
    }
    if (!checks.SingleSystemImage.holds(seen !== null)) {
      const known = formatTime(states.beganAt(this.#state));
      checks.SingleSystemImage.fail(
        at,
        returned(`which is older than the state of ${known} that its session had seen`),
      );
    }
    if (findFrom(states.currentAt(call.sentAt - 1)) === null) this.staleReads++;
    const limit = call.sentAt - maxStaleness;
    if (!checks.ZnodeReadsTimely.holds(findFrom(states.currentAt(limit)) !== null))
      checks.ZnodeReadsTimely.fail(
        at,
        returned(`which had been replaced before ${formatTime(limit)}`),
      );
    const syncedAt = this.#lastSync?.sentAt;
    if (
      syncedAt !== undefined &&
      !checks.SyncCatchesUp.holds(findFrom(acknowledgedBefore(syncedAt)) !== null)
    )
      checks.SyncCatchesUp.fail(
        // If the session went back in time, the sync itself may have been sound.
        seen === null ? at : syncedAt,
        returned(
          `although a later write was acknowledged before its sync at ${formatTime(syncedAt)}`,
        ),
      );
    return seen;
  }

  #advance(state: number): void {
    this.#state = Math.max(this.#state, state);
  }

  #about(call: ZnodeCall, problem: string): string {
    return `${describeCall(this.#session, call)} ${problem}`;
  }
}

function shows(
  { op }: ZnodeRead,
  { code, stat, data, children }: ZnodeReply,
  znode: Znode | null,
): boolean {
  if (znode === null) return code === ZkCode.NONODE;
  if (code !== ZkCode.OK || COMPARED_STAT.some((field) => stat?.[field] !== znode[field]))
    return false;
  if (op === "getChildren") return children?.toSorted().join() === znode.children.join();
  return op === "exists" || data === znode.data;
}

function formatReply({ code, stat, data, children }: ZnodeReply): string {
  if (stat == null) return formatCode(code);
  if (children != null)
    return `[${children.toSorted().join(", ")}] as of ${formatZxid(stat.pzxid)}`;
  return `${data == null ? "" : `"${data}" at `}version ${stat.version} of ${formatZxid(stat.mzxid)}`;
}
