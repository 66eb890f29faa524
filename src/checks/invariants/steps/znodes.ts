/** Step rules for what ZooKeeper guarantees its clients: conditional writes, watches and ordered reads. */

import type { MultiOp } from "../../../model/zookeeper/client-api.ts";
import type { Txn } from "../../../model/zookeeper/txn.ts";
import { eachZnodeWrite } from "../../../observe/state/znodes.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { needsIntactMetadata } from "../lost-metadata.ts";
import { zxidText } from "../zookeeper/zab.ts";
import { watchSessionFencing } from "./session-fencing.ts";
import { evaluate, stepRule } from "./step-rule.ts";

const HISTORY_KEPT = "the ensemble has lost no committed transaction and kept no uncommitted one";

export const ZNODE_STEPS = {
  guarantees: {
    ZnodeWritesSerialize: stepRule(
      "Each committed write is valid after the writes before it, succeeds only at the version that the client named, and comes from a session that has neither moved to another server nor begun to close.",
      "[ZOP-2], [ZOP-3], [ZOP-4], [ZAB-30], [SES-5], [SES-6], ZOOKEEPER-417",
      HISTORY_KEPT,
    ),
    WatchesFireBeforeReads: stepRule(
      "A client gets the event for a watched znode before any response that reflects the change.",
      "[WAT-3], [WAT-5], ZOOKEEPER-3125, ZOOKEEPER-3145",
      HISTORY_KEPT,
    ),
  },
  watch(context) {
    needsIntactMetadata(context, "ZnodeWritesSerialize", "WatchesFireBeforeReads");
    const isReliable = (): boolean => context.kafka.view.nodeMetadata.isComparable;
    watchWrites(context, isReliable);
    watchSessionFencing(context);
    watchWatches(context, isReliable);
    watchConnections(context);
  },
} satisfies Invariants;

function watchWrites(context: CheckContext, isReliable: () => boolean): void {
  const check = context.check("ZnodeWritesSerialize");
  const versions = new Map([["/", 0]]);
  let isModel = false;
  context.observers.onStep("ZkTxnPrepared", ({ operation, txn }, _node, at) => {
    isModel = true;
    if (operation.op === "setData") evaluate(check, at, conditionProblem(operation, txn));
    if (operation.op !== "multi" || txn.type !== "multi") return;
    const failed = txn.txns.filter(({ type }) => type === "error").length;
    const isPartial = failed > 0 && failed < operation.ops.length;
    evaluate(check, at, isPartial ? "a multi was applied in part" : null);
    for (const [i, op] of operation.ops.entries())
      evaluate(check, at, conditionProblem(op, txn.txns[i]));
  });
  context.zooKeeper.onCommitted((txn, zxid, at) => {
    if (!isModel || !isReliable()) return;
    for (const part of txn.type === "multi" ? txn.txns : [txn]) {
      if ("path" in part) {
        const problem = writeProblem(part, versions.get(part.path));
        evaluate(check, at, problem === null ? null : `${zxidText(zxid)} ${problem}`);
      }
      eachZnodeWrite(part, (write) => {
        if (write.op === "delete") versions.delete(write.path);
        else versions.set(write.path, write.version);
      });
    }
  });
}

function conditionProblem(op: MultiOp, txn: Txn | undefined): string | null {
  if (op.op !== "setData" || op.version < 0 || txn?.type !== "setData") return null;
  if (txn.version === op.version + 1) return null;
  return `a write to ${op.path} that required version ${op.version} was accepted at version ${txn.version - 1}`;
}

function writeProblem(
  txn: Extract<Txn, { path: string }>,
  version: number | undefined,
): string | null {
  if (txn.type === "create")
    return version === undefined ? null : `creates ${txn.path}, which exists`;
  if (version === undefined) return `uses ${txn.path}, which does not exist`;
  if (txn.type === "delete" || txn.version < 0) return null;
  const expected = txn.type === "setData" ? txn.version - 1 : txn.version;
  return expected === version
    ? null
    : `assumes version ${expected} of ${txn.path}, which has version ${version}`;
}

/** Watches are keyed by `data PATH` or `child PATH`. An exists watch counts as a data watch. */
interface Watches {
  /** Watches that no committed transaction has triggered yet. */
  readonly waiting: Set<string>;
  /** Triggered watches, with the zxid that triggered them. */
  readonly due: Map<string, number>;
  /** Watches on znodes that did not exist. */
  readonly absent: Set<string>;
}

function watchWatches(
  { observers, zooKeeper, check }: CheckContext,
  isReliable: () => boolean,
): void {
  const rule = check("WatchesFireBeforeReads");
  const sessions = new Map<number, Watches>();
  const lastChanges = new Map<string, number>();
  const changed = (key: string, zxid: number, isDeletion: boolean) => {
    lastChanges.set(key, zxid);
    for (const { waiting, due, absent } of sessions.values()) {
      if (waiting.delete(key)) due.set(key, zxid);
      // A client that is disconnected misses a znode that is created and deleted again [WAT-5].
      if (isDeletion && absent.has(key)) due.delete(key);
    }
  };
  zooKeeper.onCommitted((txn, zxid) =>
    eachZnodeWrite(txn, ({ op, path }) => {
      changed(`data ${path}`, zxid, op === "delete");
      if (op !== "setData")
        changed(`child ${path.slice(0, path.lastIndexOf("/")) || "/"}`, zxid, false);
    }),
  );
  observers.onStep("ZkWatchSet", ({ session, watch, path, zxid }) => {
    const watches = sessions.get(session) ?? {
      waiting: new Set(),
      due: new Map(),
      absent: new Set(),
    };
    sessions.set(session, watches);
    const key = `${watch === "child" ? "child" : "data"} ${path}`;
    if (watch === "exist") watches.absent.add(key);
    if (watches.due.has(key)) return;
    const lastChange = lastChanges.get(key) ?? 0;
    if (lastChange <= zxid) watches.waiting.add(key);
    else if (watch !== "exist") watches.due.set(key, lastChange);
  });
  observers.onStep("ZkWatchFired", ({ session, event: { type, path } }) => {
    const watches = sessions.get(session);
    const kinds =
      type === "NodeDeleted"
        ? ["data", "child"]
        : [type === "NodeChildrenChanged" ? "child" : "data"];
    for (const kind of kinds) {
      for (const table of Object.values(watches ?? {})) table.delete(`${kind} ${path}`);
    }
  });
  observers.on("ZkClientAnswer", ({ session, zxid }, _node, at) => {
    const due = sessions.get(session)?.due;
    if (due === undefined || !isReliable()) return;
    rule.evaluated++;
    for (const [key, changedAt] of due) {
      if (changedAt > zxid) continue;
      due.delete(key);
      const [kind, path] = key.split(" ");
      const observed = `session 0x${session.toString(16)} got a response as of ${zxidText(zxid)}, but its ${kind} watch on ${path} has not fired for ${zxidText(changedAt)}`;
      rule.fail(at, observed);
    }
  });
}

/** A server refuses a client that has seen a later state than its own [SES-5]. */
function watchConnections({ observers, check }: CheckContext): void {
  const rule = check("ZabMonotonicReads");
  observers.onStep("ZkClientAccepted", ({ server, clientZxid, serverZxid }, _node, at) => {
    const problem =
      clientZxid > serverZxid
        ? `ZooKeeper server ${server} is at ${zxidText(serverZxid)} and accepted a client that has seen ${zxidText(clientZxid)}`
        : null;
    evaluate(rule, at, failure("client-ahead", problem));
  });
}
