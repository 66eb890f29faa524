/**
 * Invariants for ZooKeeper's replicated log [I-15].
 *
 * All of them compare servers with a shadow log of the committed transactions. Invariants of this
 * kind found ZooKeeper's deepest bugs.
 */
import { epochOf } from "../../../model/zookeeper/txn.ts";
import type { Micros, ObservationOf } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS, SERVERS_SYNCED } from "../premises.ts";

/** `0x500000011`, as ZooKeeper prints it. */
export function zxidText(zxid: number): string {
  const epoch = epochOf(zxid);
  return `0x${epoch.toString(16)}${(zxid - epoch * 4294967296).toString(16).padStart(8, "0")}`;
}

export const ZAB_ORDER = {
  guarantees: {
    ZabPrefixConsistency: {
      description:
        "Of the transactions that any two servers apply, one sequence is a prefix of the other.",
      source: "Zab specification PrefixConsistency",
      promisedWhen: SERVERS_SYNCED,
      clauses: ["C-1"],
    },
    ZabTotalOrder: {
      description: "A server applies transactions in zxid order, without gaps.",
      source: "Zab specification TotalOrder",
      promisedWhen: ALWAYS,
      clauses: ["C-61"],
    },
  },
  watch: watchZabOrder,
} satisfies Invariants;

function watchZabOrder(context: CheckContext): void {
  const { observers, zooKeeper } = context;
  const prefix = context.check("ZabPrefixConsistency");
  const order = context.check("ZabTotalOrder");
  /** Committed transactions that were later lost, by index from 1, until another one replaces them. */
  const forgotten = new Map<number, number>();
  /** Last transaction applied by each server since its state was last replaced. */
  const applied = new Map<number, { zxid: number; index: number }>();

  zooKeeper.onForgotten(({ from, zxids }) => {
    for (const [i, zxid] of zxids.entries()) forgotten.set(from + i + 1, zxid);
  });
  observers.on("ZkApplied", (o, _node, at) => {
    prefix.evaluated++;
    if (forgotten.size > 0) checkReplacement(o, at);
    const zxid = zooKeeper.zxids[o.index - 1];
    if (zxid !== o.zxid || zooKeeper.hashes[o.index - 1] !== o.prefixHash) {
      const there =
        zxid === o.zxid
          ? "after a different history"
          : zxid === undefined
            ? `after ${zxidText(zooKeeper.lastCommitted)} was committed`
            : `where ${zxidText(zxid)} was committed`;
      const observed = `server ${o.server} applied ${zxidText(o.zxid)} as number ${o.index}, ${there}`;
      prefix.fail(at, observed, { brokers: [o.server] });
    }
    order.evaluated++;
    const last = applied.get(o.server);
    applied.set(o.server, { zxid: o.zxid, index: o.index });
    if (last === undefined || (o.zxid > last.zxid && o.index === last.index + 1)) return;
    const observed =
      `server ${o.server} applied ${zxidText(o.zxid)} as number ${o.index}, ` +
      `right after ${zxidText(last.zxid)} as number ${last.index}`;
    order.fail(at, observed, { brokers: [o.server] });
  });
  function checkReplacement(o: ObservationOf<"ZkApplied">, at: Micros): void {
    const zxid = forgotten.get(o.index);
    if (zxid === undefined || zooKeeper.zxids[o.index - 1] !== o.zxid) return;
    forgotten.delete(o.index);
    if (zxid === o.zxid) return;
    const observed =
      `server ${o.server} applied ${zxidText(o.zxid)} as number ${o.index}, where ` +
      `${zxidText(zxid)} had been committed`;
    prefix.fail(at, failure("other-transaction", observed), { brokers: [o.server] });
  }
  observers.on("ZkSnapshotInstalled", (o, _node, at) => {
    applied.set(o.server, { zxid: o.zxid, index: o.index });
    // A log on disk may end with uncommitted proposals [ZAB-2].
    if (o.source === "disk") return;
    const zxid = zooKeeper.zxids[o.index - 1];
    if (zxid === undefined) return;
    if (prefix.holds(zxid === o.zxid && zooKeeper.hashes[o.index - 1] === o.prefixHash)) return;
    const observed =
      `server ${o.server} installed a snapshot of ${o.index} transactions that ends with ` +
      `${zxidText(o.zxid)}; the committed transaction at that position is ${zxidText(zxid)}`;
    prefix.fail(at, failure("snapshot", observed), { brokers: [o.server] });
  });
  observers.on("ZkTruncated", (o) => {
    applied.delete(o.server);
  });
  observers.on("ZkLogLoaded", (o) => {
    applied.delete(o.server);
  });
}

export const ZAB_LEADERS = {
  guarantees: {
    ZabLeaderLogCompleteness: {
      description: "A ZooKeeper leader has every transaction that was committed before its epoch.",
      source: "Zab specification LeaderLogCompleteness, ZOOKEEPER-3911",
      promisedWhen: SERVERS_SYNCED,
      clauses: ["C-1"],
    },
    ZabSingleLeaderPerEpoch: {
      description: "Each ZooKeeper epoch is established once, by one leader.",
      source: "Zab specification Leadership2, ZOOKEEPER-335",
      promisedWhen: ALWAYS,
      clauses: [],
    },
  },
  watch: watchZabLeaders,
} satisfies Invariants;

/**
 * Returns how many of the committed transactions a leader must have. If a later epoch starts while it is
 * still taking over, it cannot have what is committed from then on, not even proposals of earlier epochs.
 */
function trackRequiredCommits({
  observers,
  zooKeeper,
}: CheckContext): (server: number, epoch: number) => number {
  /** By leader: the epochs that have started since its election, and the number of commits before each. */
  const started = new Map<number, { readonly epoch: number; readonly commits: number }[]>();
  observers.on("ZkStateChanged", ({ server, state }) => {
    if (state === "LEADING") started.set(server, []);
    else started.delete(server);
  });
  observers.on("ZkLeaderServing", ({ epoch }) => {
    for (const epochs of started.values()) epochs.push({ epoch, commits: zooKeeper.zxids.length });
  });
  return (server, epoch) => {
    const successor = started.get(server)?.find((later) => later.epoch > epoch);
    return Math.min(successor?.commits ?? Infinity, zooKeeper.zxids.length);
  };
}

function watchZabLeaders(context: CheckContext): void {
  const { observers, zooKeeper } = context;
  const complete = context.check("ZabLeaderLogCompleteness");
  const single = context.check("ZabSingleLeaderPerEpoch");
  const leaders = new Map<number, number>();
  const requiredCommits = trackRequiredCommits(context);

  observers.on("ZkEpochEstablished", (o, _node, at) => {
    single.evaluated++;
    const leader = leaders.get(o.epoch);
    if (leader === undefined) leaders.set(o.epoch, o.server);
    else {
      const who = leader === o.server ? "again" : `after server ${leader}`;
      single.fail(at, `server ${o.server} took over epoch ${o.epoch}, ${who}`, {
        brokers: [o.server, leader],
      });
    }
    evaluate(o, "took over", at);
  });
  observers.on("ZkLeaderServing", (o, _node, at) => {
    evaluate(o, "started serving", at);
  });
  // The transactions that it lacks are dropped from the committed sequence.
  zooKeeper.onForgotten((o) => lacks(o, "started serving", o.zxids.at(-1) as number, o.at));

  function evaluate(
    o: ObservationOf<"ZkEpochEstablished"> | ObservationOf<"ZkLeaderServing">,
    did: string,
    at: Micros,
  ): void {
    const count = requiredCommits(o.server, o.epoch);
    if (count === 0) return;
    const lastCommitted = zooKeeper.zxids[count - 1] as number;
    const lastCommittedHash = zooKeeper.hashes[count - 1] as number;
    complete.evaluated++;
    const server = zooKeeper.server(o.server);
    const holds =
      o.lastZxid === lastCommitted
        ? o.prefixHash === lastCommittedHash
        : o.lastZxid > lastCommitted && server.holds(lastCommitted, lastCommittedHash);
    if (!holds) lacks(o, did, lastCommitted, at);
  }

  function lacks(
    o: { readonly server: number; readonly epoch: number; readonly lastZxid: number },
    did: string,
    committed: number,
    at: Micros,
  ): void {
    const observed =
      `server ${o.server} ${did} as leader of epoch ${o.epoch} with a log up to ` +
      `${zxidText(o.lastZxid)} that lacks ${zxidText(committed)}, which was committed`;
    complete.fail(at, observed, { brokers: [o.server] });
  }
}

export const ZAB_DURABILITY = {
  guarantees: {
    ZabCommittedLogDurability: {
      description:
        "A committed transaction is in the logs of a quorum, and no server truncates it.",
      source: "Zab specification CommittedLogDurability, ZOOKEEPER-4646",
      promisedWhen: SERVERS_SYNCED,
      clauses: ["C-1"],
    },
  },
  watch: watchZabDurability,
} satisfies Invariants;

function watchZabDurability(context: CheckContext): void {
  const { facts, observers, zooKeeper } = context;
  const check = context.check("ZabCommittedLogDurability");
  const size = facts.zookeeperServers.length;
  const quorum = Math.floor(size / 2) + 1;
  /** The newest committed transaction that was reported as being on too few servers. */
  let reported = 0;
  /** Truncations below a committed transaction that have not been evaluated yet, by server. */
  const cuts = new Map<number, { zxid: number; hash: number; did: string; at: Micros }>();

  for (const kind of ["ZkLogged", "ZkApplied", "ZkStateChanged"] as const) {
    observers.on(kind, (o, _node, at) => {
      if (cuts.size > 0) settle(o.server, at);
    });
  }
  context.onFinish((at) => {
    for (const id of [...cuts.keys()]) settle(id, at + 1);
  });
  zooKeeper.onCommitted((_txn, _zxid, at) => checkQuorum("when it was committed", at));
  observers.on("ZkTruncated", (o, _node, at) => {
    checkTruncation(o.server, `truncated its log to ${zxidText(o.to)}`, at);
  });
  observers.on("ZkSnapshotInstalled", (o, _node, at) => {
    if (o.source === "leader") checkTruncation(o.server, "installed its leader's snapshot", at);
  });
  observers.on("ZkLogLoaded", (o, _node, at) => {
    const { droppedCommitted } = zooKeeper.server(o.server);
    if (droppedCommitted === 0) return;
    checkQuorum(`after server ${o.server} lost it`, at);
  });

  /**
   * Handles data that a server discards on its leader's instruction. Synchronization truncates and
   * appends in the same instant: the leader resends its outstanding proposals after TRUNC [ZAB-21],
   * and these may have been committed in the meantime. So the check uses the log after that
   * instant.
   */
  function checkTruncation(id: number, did: string, at: Micros): void {
    check.evaluated++;
    const zxid = zooKeeper.server(id).droppedCommitted;
    if (zxid !== 0) cuts.set(id, { zxid, hash: zooKeeper.lastCommittedHash, did, at });
  }

  function settle(id: number, at: Micros): void {
    const cut = cuts.get(id);
    if (cut === undefined || cut.at === at) return;
    cuts.delete(id);
    if (zooKeeper.server(id).holds(cut.zxid, cut.hash)) return;
    const observed = `server ${id} ${cut.did} and lost ${zxidText(cut.zxid)}, which was committed`;
    check.fail(cut.at, failure("truncated", observed), { brokers: [id] });
  }

  /** A committed transaction must be on the disks of a quorum, and stay there [ZAB-31]. */
  function checkQuorum(when: string, at: Micros): void {
    check.evaluated++;
    const { lastCommitted } = zooKeeper;
    if (reported === lastCommitted) return;
    const holders = zooKeeper.holders();
    if (holders.length >= quorum) return;
    reported = lastCommitted;
    const lacking = facts.zookeeperServers.filter((id) => !holders.includes(id));
    const observed = `${when}, ${zxidText(lastCommitted)} was in ${holders.length} of ${size} logs`;
    check.fail(at, failure("no-quorum", observed), { brokers: lacking });
  }
}

export const ZOOKEEPER_READS = {
  guarantees: {
    ZabMonotonicReads: {
      description: "A session never sees an older state of ZooKeeper than before.",
      source: "[SES-5], Zab specification MonotonicRead",
      promisedWhen: ALWAYS,
      clauses: ["C-61"],
    },
  },
  watch: watchZooKeeperReads,
} satisfies Invariants;

function watchZooKeeperReads(context: CheckContext): void {
  const check = context.check("ZabMonotonicReads");
  const seen = new Map<number, number>();
  context.observers.on("ZkClientAnswer", (o, _node, at) => {
    if (o.session === 0 || o.zxid <= 0) return;
    check.evaluated++;
    const last = seen.get(o.session) ?? 0;
    if (o.zxid >= last) seen.set(o.session, o.zxid);
    else {
      const observed =
        `session 0x${o.session.toString(16)} got a response as of ${zxidText(o.zxid)} ` +
        `after one as of ${zxidText(last)}`;
      check.fail(at, observed);
    }
  });
}
