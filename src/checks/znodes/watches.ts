/** Follows the watches of one session, for `WatchesFireInOrder`. */
import type { WatchEvent } from "../../model/zookeeper/client-api.ts";
import type { SessionHistory, ZnodeCall, ZnodeRead } from "../../observe/history/znodes.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import type { Check } from "../invariants/invariant.ts";
import { failure } from "../problem.ts";
import type { Version, Znode, ZnodeStates } from "./states.ts";
import { describeCall } from "./writes.ts";

interface Watch {
  readonly read: ZnodeRead;
  /** What the read returned, or null if no state explains it. */
  readonly seen: Version | null;
  /** The first state that is sure to trigger it, or Infinity. */
  dueAt: number;
  /** The guide allows a disconnected client to miss a znode that is created and deleted again. */
  mayMissCreation: boolean;
}

export class SessionWatches {
  readonly #session: SessionHistory;
  readonly #states: ZnodeStates;
  readonly #check: Check;
  readonly #pending = new Map<ZnodeCall, Watch>();
  /** The newest state whose changes SetWatches may still report, or Infinity until its reply. */
  #missedUpTo = 0;

  constructor(session: SessionHistory, states: ZnodeStates, check: Check) {
    this.#session = session;
    this.#states = states;
    this.#check = check;
  }

  add(call: ZnodeCall, read: ZnodeRead, seen: Version | null, at: Micros): void {
    const states = this.#states;
    const field = read.op === "getChildren" ? "pzxid" : "mzxid";
    // A read that found nothing does not show when it happened, so only a later creation is
    // sure to follow it.
    const since = seen?.znode ? seen.from : states.currentAt(at);
    const due =
      seen &&
      states.find(read.path, since, Infinity, (znode) => znode?.[field] !== seen.znode?.[field]);
    this.#pending.set(call, { read, seen, dueAt: due?.from ?? Infinity, mayMissCreation: false });
  }

  disconnected(): void {
    this.#missedUpTo = Infinity;
    for (const watch of this.#pending.values()) watch.mayMissCreation = watch.seen?.znode === null;
  }

  /** A server has handled SetWatches after this transaction. Later ones trigger the watches as usual. */
  restored(zxid: number): void {
    const state = this.#states.stateAfter(zxid);
    this.#missedUpTo = state;
    for (const watch of this.#pending.values()) {
      if (watch.mayMissCreation && watch.dueAt < state) {
        const due = this.#states.find(watch.read.path, state, Infinity, (znode) => znode !== null);
        watch.dueAt = due?.from ?? Infinity;
      }
      watch.mayMissCreation = false;
    }
  }

  /** A reply has shown the session a state. `existing` is the path of a znode that it has read. */
  reached(state: number, at: Micros, existing?: string): void {
    this.#missedUpTo = 0;
    for (const [call, { read, seen, dueAt, mayMissCreation }] of this.#pending) {
      const awaitsCreation = seen?.znode === null;
      const isOverdue = dueAt <= state && !mayMissCreation;
      if (!isOverdue && !(awaitsCreation && read.path === existing)) continue;
      this.#miss(
        call,
        at,
        "late",
        "had not fired when the session saw the change or a later state",
      );
    }
  }

  /** Returns the earliest state that explains the event. */
  fired(call: ZnodeCall, event: WatchEvent, at: Micros): number {
    const watch = this.#pending.get(call);
    this.#pending.delete(call);
    if (watch?.seen === null) return 0;
    this.#check.evaluated++;
    const cause = watch && this.#causeOf(watch.read, watch.seen, event, at);
    if (watch === undefined || cause == null) {
      const why =
        watch === undefined
          ? "it was not set or had already fired"
          : "no such change had been committed";
      this.#fail(
        call,
        at,
        "unfounded",
        `fired with ${event.type} for ${event.path}, although ${why}`,
      );
      return 0;
    }
    // Contrary to the guide, `DataTree.setWatches` reports the missed changes by kind and path.
    if (cause.from <= this.#missedUpTo) return cause.from;
    for (const [other, { dueAt, mayMissCreation }] of this.#pending) {
      if (dueAt >= cause.from || mayMissCreation) continue;
      const changedAt = formatTime(this.#states.beganAt(dueAt));
      this.#miss(
        other,
        at,
        "order",
        `had not fired for a change at ${changedAt} when another fired for a later one`,
      );
    }
    return cause.from;
  }

  #causeOf(
    { op, path }: ZnodeRead,
    { from, znode: before }: Version,
    event: WatchEvent,
    at: Micros,
  ): Version | null {
    const explains = (after: Znode | null): boolean => {
      if (before === null) return after !== null && event.type === "NodeCreated";
      if (after === null) return event.type === "NodeDeleted";
      if (op === "getChildren")
        return event.type === "NodeChildrenChanged" && after.pzxid !== before.pzxid;
      return event.type === "NodeDataChanged" && after.mzxid !== before.mzxid;
    };
    return event.path === path
      ? this.#states.find(path, from, this.#states.currentAt(at), explains)
      : null;
  }

  /** Reports a watch once. It may still fire later. */
  #miss(call: ZnodeCall, at: Micros, detail: string, problem: string): void {
    this.#pending.set(call, { ...(this.#pending.get(call) as Watch), seen: null, dueAt: Infinity });
    this.#fail(call, at, detail, problem);
  }

  #fail(call: ZnodeCall, at: Micros, detail: string, problem: string): void {
    this.#check.fail(
      at,
      failure(detail, `the watch of ${describeCall(this.#session, call)} ${problem}`),
    );
  }
}
