/** Compares what a ZooKeeper server loads with what it had stored. */
import type { ServerState, ZkStateLoaded } from "../../../model/zookeeper/steps.ts";
import type { Txn } from "../../../model/zookeeper/txn.ts";
import type { ServerView } from "../../../observe/state/ensemble.ts";
import { eachZnodeWrite } from "../../../observe/state/znodes.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { zxidText } from "../zookeeper/zab.ts";
import { firstDifference } from "./difference.ts";
import { DAMAGED_LOG, DiskDamage, HEALTHY_DISK } from "./disk-damage.ts";

export const ZOOKEEPER_RESTARTS = {
  guarantees: {
    ZabStateRestored: stepRule(
      "A restarted ZooKeeper server has its accepted and current epoch, its synced log, and the znodes and sessions that its transactions produce.",
      "[ZAB-2], [ZAB-11], [ZAB-22], [ZFS-1]",
      HEALTHY_DISK,
    ),
  },
  watch: watchRestarts,
} satisfies Invariants;

function watchRestarts({ observers, zooKeeper, kafka, check }: CheckContext): void {
  const rule = check("ZabStateRestored");
  /** By node: the state on which a server has last acted. */
  const stored = new Map<number, ServerState>();
  /** A server that has lost data can reuse a zxid, and others then mix two histories. */
  let hasLostData = false;
  const damage = new DiskDamage(observers, (node) => {
    if (stored.delete(node)) hasLostData = true;
  });
  for (const kind of [
    "ZkFollowerSent",
    "ZkLeaderSent",
    "ZkCommitting",
    "ZkVoted",
    "ZkEpochStored",
  ] as const) {
    observers.onStep(kind, ({ state }, node) => void stored.set(node, state));
  }
  observers.on("ZkTruncated", ({ to }, node) => {
    const state = stored.get(node);
    if (state !== undefined && to < state.durableZxid)
      stored.set(node, { ...state, durableZxid: to });
  });
  observers.on("ZkSnapshotInstalled", ({ zxid, source }, node) => {
    const state = stored.get(node);
    if (state !== undefined && source === "leader")
      stored.set(node, { ...state, durableZxid: zxid });
  });
  observers.onStep("ZkStateLoaded", ({ state, tree }, node, at) => {
    const { server, loggedZxid: zxid, loggedHash: prefixHash } = state;
    const before = stored.get(node);
    stored.set(node, state);
    if (before === undefined) return;
    let problem = epochProblem(state, before);
    if (damage.affects(node, "zookeeper/")) {
      hasLostData = true;
      rule.suspend(DAMAGED_LOG);
    } else problem ??= logProblem(state, before, zooKeeper.server(server));
    damage.forget(node);
    if (hasLostData || !kafka.view.nodeMetadata.isComparable)
      rule.suspend(
        "for znodes and sessions, after a server lost data or kept uncommitted transactions",
      );
    else problem ??= treeProblem(tree, zooKeeper.historyUpTo({ zxid, prefixHash }));
    if (rule.holds(problem === null)) return;
    rule.fail(at, `ZooKeeper server ${server} restarted with ${problem}`, { brokers: [server] });
  });
}

function epochProblem(loaded: ServerState, before: ServerState): string | null {
  for (const file of ["acceptedEpoch", "currentEpoch"] as const) {
    if (loaded[file] < before[file])
      return `${file} ${loaded[file]}, but had stored ${before[file]}`;
  }
  return null;
}

function logProblem(
  { loggedZxid, loggedHash }: ServerState,
  { durableZxid }: ServerState,
  written: ServerView,
): string | null {
  const log = `a log up to ${zxidText(loggedZxid)}`;
  if (loggedZxid < durableZxid) return `${log}, but had synced ${zxidText(durableZxid)}`;
  return written.holds(loggedZxid, loggedHash)
    ? null
    : `${log}, which is no prefix of its previous log`;
}

function treeProblem(
  { nodes, sessions }: ZkStateLoaded["tree"],
  history: readonly Txn[],
): string | null {
  const sessionName = (session: number): string => `session 0x${session.toString(16)}`;
  const describeSession = (timeoutMs: number): string => `a timeout of ${timeoutMs} ms`;
  const describe = (data: string, version: number, owner = 0): string =>
    `"${data}" at version ${version}${owner === 0 ? "" : `, owned by ${sessionName(owner)}`}`;
  const expected = new Map([["/", describe("", 0)]]);
  const owners = new Map<string, number>();
  for (const txn of history) {
    if (txn.type === "createSession")
      expected.set(sessionName(txn.session), describeSession(txn.timeoutMs));
    if (txn.type === "closeSession") expected.delete(sessionName(txn.session));
    eachZnodeWrite(txn, (write) => {
      if (write.op === "create") owners.set(write.path, write.ephemeralOwner);
      if (write.op === "delete") expected.delete(write.path);
      else expected.set(write.path, describe(write.data, write.version, owners.get(write.path)));
    });
  }
  const loaded = new Map<string, string>();
  for (const { path, data, stat } of nodes)
    loaded.set(path, describe(data, stat.version, stat.ephemeralOwner));
  for (const { session, timeoutMs } of sessions)
    loaded.set(sessionName(session), describeSession(timeoutMs));
  return firstDifference(loaded, expected);
}
