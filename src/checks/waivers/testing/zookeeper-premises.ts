/** The premises of the waivers for ZooKeeper's own bugs and limits. */
import { Stream } from "../../testing/stream.ts";
import { emit, emitStep, type PremiseCases, stall, waiverOf } from "./premises.ts";

const cluster = (zooKeeperRelease = "3.8.4"): Stream =>
  new Stream({ zooKeeperRelease }).committed("a", "b");

function failing(servers: readonly number[], fields: object, release?: string): Stream {
  const stream = cluster(release);
  for (const server of servers) emit(stream, "ZkLoadFailed", { server, reason: "", ...fields });
  return stream;
}

function missingTransactions(interrupted: string): PremiseCases[string] {
  const withGap = (): Stream =>
    emit(cluster(), "ZkTransactionsMissing", {
      server: 1,
      interrupted,
      from: 1,
      upTo: 2,
      isGap: true,
    });
  return {
    "the server has not got a snapshot since": (premise) => {
      const stream = withGap();
      emit(stream, "ZkSnapshotInstalled", {
        server: premise ? 2 : 1,
        source: "leader",
        ...stream.zooKeeperEnd,
      });
      return waiverOf(stream.wait(), "ZabServersAgree");
    },
    "Kafka can see the server with the gap": (premise) => {
      const stream = withGap();
      return stall(
        emit(stream, "ZkEpochEstablished", {
          server: premise ? 1 : 2,
          epoch: 2,
          ...stream.zooKeeperEnd,
        }),
      );
    },
  };
}

/** Server 1 leaves its quorum with its tree at `applied`, and then logs 3 right after 1. */
function logGap(applied: number, restarts = false): Stream {
  const stream = cluster();
  const point = (count: number): { zxid: number; prefixHash: number } => ({
    zxid: stream.zooKeeperEnd.lastZxid + count,
    prefixHash: count,
  });
  emitStep(stream, "ZkTxnAppended", { ...point(3), previous: point(2) });
  emitStep(stream, "ZkLeftUnlogged", { server: 1, ...point(applied) });
  if (restarts) emit(stream, "ZkLogLoaded", { server: 1, ...stream.zooKeeperEnd });
  return emitStep(stream, "ZkTxnAppended", { ...point(3), prefixHash: -1, previous: point(1) });
}

function openLogDeleted(release: string): Stream {
  const loss = { server: 1, interrupted: "creation", from: 1, upTo: 2, isGap: false };
  return emit(cluster(release), "ZkTransactionsMissing", loss);
}

function twoLeaders(): Stream {
  const stream = cluster();
  for (const server of [1, 2])
    emit(stream, "ZkLeaderServing", { server, epoch: server + 1, ...stream.zooKeeperEnd }, server);
  return stream;
}

export const ZOOKEEPER_PREMISES: PremiseCases = {
  "empty-zookeeper-log": {
    "the log is empty": (premise) => stall(failing([1, 2], { emptyLog: premise })),
    "no majority can start": (premise) =>
      stall(failing(premise ? [1, 2] : [1], { emptyLog: true })),
    "the release lacks the fix": (premise) =>
      stall(failing([1, 2], { emptyLog: true }, premise ? "3.9.2" : "3.9.3")),
  },
  "zookeeper-log-header-lost": {
    "a header is incomplete": (premise) => stall(failing([1, 2], { lostHeader: premise })),
    "no majority can start": (premise) =>
      stall(failing(premise ? [1, 2] : [1], { lostHeader: true })),
  },
  "zookeeper-log-gap": {
    "the server had applied what is missing": (premise) =>
      waiverOf(logGap(premise ? 2 : 1), "ZabTotalOrder"),
    "the same process continues the log": (premise) =>
      waiverOf(logGap(2, !premise), "ZabTotalOrder"),
    "Kafka can see a server that has loaded the gap": (premise) =>
      stall(
        emit(logGap(2), "ZkLogLoaded", { server: 1, lastZxid: 0, prefixHash: premise ? -1 : 0 }),
      ),
  },
  "zookeeper-open-log-deleted": {
    "the release deletes empty logs": (premise) =>
      waiverOf(openLogDeleted(premise ? "3.9.3" : "3.9.2"), "ZabCommittedLogDurability"),
  },
  "zookeeper-kept-uncommitted": {
    "the model had not committed the truncated transactions": (premise) => {
      const stream = cluster();
      const { lastZxid } = stream.zooKeeperEnd;
      emit(stream, "ZkUncommittedKept", {
        server: 1,
        from: premise ? lastZxid : 0,
        upTo: lastZxid + 1,
      });
      return waiverOf(stream, "ZnodeVersionsHonored");
    },
    "a server still has those changes when a new controller takes over": (premise) => {
      const stream = emit(cluster(), "ZkUncommittedKept", { server: 1 });
      for (const server of [1, 2]) {
        emit(
          stream,
          "ZkLeaderServing",
          { server, epoch: server + 1, ...stream.zooKeeperEnd },
          server,
        );
      }
      if (!premise)
        emit(
          stream,
          "ZkSnapshotInstalled",
          { server: 1, source: "leader", ...stream.zooKeeperEnd },
          1,
        );
      return stall(emit(stream, "ControllerTookOver", { broker: 1, controllerEpoch: 2 }));
    },
    "the server that kept them leads": (premise) => {
      const stream = emit(cluster(), "ZkUncommittedKept", { server: premise ? 1 : 2 });
      return stall(
        emit(stream, "ZkLeaderServing", { server: 1, epoch: 2, ...stream.zooKeeperEnd }, 1),
      );
    },
    "the truncated transactions were not committed": (premise) => {
      const stream = cluster();
      const from = stream.zooKeeperEnd.lastZxid - (premise ? 0 : 1);
      return waiverOf(
        emit(stream, "ZkUncommittedKept", { server: 1, from, upTo: from + 2 }),
        "ZabServersAgree",
      );
    },
  },
  "sync-on-deposed-leader": {
    "the deposed leader still serves": (premise) => {
      const server = premise ? 3 : 1;
      const stream = emit(twoLeaders(), "ZkStateChanged", { server, state: "LOOKING" }, server);
      return waiverOf(stream.wait(), "SyncCatchesUp");
    },
  },
  "zookeeper-unsynced-tail": missingTransactions("sync"),
  "zookeeper-stale-log-sent": missingTransactions("diff"),
  "zookeeper-unsynced-roll": missingTransactions("roll"),
  "zookeeper-snapshot-overwritten": missingTransactions("snapshot"),
  "zookeeper-truncation-interrupted": missingTransactions("truncation"),
};
