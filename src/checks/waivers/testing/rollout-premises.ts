/** The premises of the waivers that can excuse a stuck rollout. */
import type { MetadataRecord } from "../../../model/protocol/metadata-records.ts";
import type { RolloutEvent } from "../../../observe/rollout.ts";
import { Stream } from "../../testing/stream.ts";
import { emit, type PremiseCases, stall, waiverOf } from "./premises.ts";

const controller = 3001;

/** A ZooKeeper cluster in which broker 1 leads orders-0, next to a new KRaft controller. */
export class MigrationStory {
  readonly stream: Stream;
  #end = 0;

  constructor(release = "3.9.2", stream = new Stream()) {
    this.stream = stream.committed("a");
    this.event({ kind: "ControllerDeployed", controller, release });
    emit(
      stream,
      "QuorumRoleChanged",
      { controller, role: "leader", epoch: 1, leader: controller },
      30,
    );
  }

  event(event: RolloutEvent): this {
    this.stream.observers.emitStep(event, 30, this.stream.at);
    return this;
  }

  commit(...records: MetadataRecord[]): this {
    const batches = [{ baseOffset: this.#end, epoch: 1, records, prefixHash: this.#end }];
    this.#end += records.length;
    emit(this.stream, "MetadataCommitted", {
      controller,
      epoch: 1,
      highWatermark: this.#end,
      batches,
    });
    return this;
  }

  dualWrite(): this {
    return this.commit({ type: "NoOp", migration: 1 });
  }

  write(path: string, data: string, version = 1): this {
    this.stream.txn({ type: "setData", path, data, version });
    return this;
  }

  notCopied(): string | null {
    return waiverOf(this.stream.wait(), "RolloutCompletes", { excusedAs: "metadata-not-copied" });
  }
}

function lostResponse({ isLost = true, committed = 5, recovers = false }): string | null {
  const story = new MigrationStory().dualWrite().write("/migration", "{}", committed);
  const failed = { kind: "MigrationWriteFailed", controller, version: 4 } as const;
  if (isLost) story.event({ ...failed, reason: "connection-loss" });
  story.event({ ...failed, reason: "bad-version" });
  if (recovers) story.write("/migration", "{}", 6);
  return stall(story.stream.wait(60));
}

function timedOut({ release = "3.9.2", hasFault = true, registers = false }): string | null {
  const story = new MigrationStory(release);
  if (hasFault) story.stream.fault("pause", "ctl1");
  story.event({ kind: "ControllerRegistrationTimedOut", controller });
  if (registers) story.commit({ type: "NoOp", registeredController: controller });
  return story.notCopied();
}

function expired({ hasRead = false, recovers = false }): string | null {
  const story = new MigrationStory();
  if (hasRead) story.event({ kind: "MigrationStateRead" });
  story.event({ kind: "MigrationSessionExpired", controller });
  if (recovers) story.event({ kind: "MigrationStateRead" });
  story.stream.wait(60);
  return story.notCopied();
}

function expiredBeforeCopy(owner: number): string | null {
  const story = new MigrationStory().write("/controller", `{"version":2,"brokerid":${owner}}`);
  return stall(story.event({ kind: "MigrationSessionExpired", controller }).stream);
}

function expiredInDualWrite(written: number): string | null {
  const story = new MigrationStory().event({ kind: "MigrationStateRead" }).dualWrite();
  story.commit({ type: "Topic", name: "other", topicId: "id" });
  story.write("/migration", `{"kraft_metadata_offset":${written}}`);
  return stall(story.event({ kind: "MigrationSessionExpired", controller }).stream);
}

function copied({
  broker = 1,
  isInCopy = true,
  isAborted = true,
  recovers = false,
}): string | null {
  const story = new MigrationStory();
  const unfence = (): MigrationStory =>
    story.commit({
      type: "BrokerRegistrationChange",
      brokerId: broker,
      brokerEpoch: 0,
      fenced: false,
    });
  if (!isInCopy) unfence();
  story.commit({ type: "NoOp", transaction: "begin" });
  if (isInCopy) unfence();
  story.commit({ type: "NoOp", transaction: isAborted ? "abort" : "end" });
  if (recovers) unfence();
  return stall(story.stream.wait(60));
}

function created(release: string, data: string): string | null {
  const story = new MigrationStory(release);
  story.stream.txn({ type: "create", path: "/migration", data, ephemeralOwner: 0 } as never);
  return story.notCopied();
}

function reverted(epoch: number): string | null {
  const story = new MigrationStory().dualWrite();
  story.stream.controllerEpoch = 7;
  story.stream.isr(1, 0, [1, 2]);
  story.write("/controller_epoch", `${epoch}`).write("/controller", '{"version":2,"brokerid":1}');
  return stall(story.stream);
}

/** The znode has version 0 and the ISR [1, 2, 3] when the migration is reverted. */
function revertedFrom({ partitionEpoch = 2, isr = [1, 2, 3] }): Stream {
  const state = { leader: 1, leaderEpoch: 0, partitionEpoch, replicas: [1, 2, 3], isr };
  const story = new MigrationStory().commit(
    { type: "Topic", name: "orders", topicId: "id" },
    { type: "Partition", topicId: "id", partitionId: 0, ...state },
  );
  story.dualWrite().write("/controller_epoch", "9");
  return story.write("/controller", '{"version":2,"brokerid":1}').stream;
}

function halfOpen({
  targets = ["zk1", "zk2"],
  peers = "zk1, zk2, zk3",
  next = "pause",
  seconds = 300,
}): string | null {
  const stream = new Stream().committed("a");
  for (const kind of ["half-open", next])
    emit(stream, "FaultStarted", { fault: { kind, peers, duration: 0 }, targets });
  return stall(stream.wait(seconds));
}

export const ROLLOUT_PREMISES: PremiseCases = {
  "election-connections-dead": {
    "no majority is connected": (holds) => halfOpen(holds ? {} : { targets: ["zk1"] }),
    "the connections are between servers": (holds) => halfOpen(holds ? {} : { peers: "b1, b2" }),
    "they have not been reset": (holds) => halfOpen(holds ? {} : { next: "reset" }),
    "TCP has not given up": (holds) => halfOpen({ seconds: holds ? 900 : 1200 }),
  },
  "migration-write-unanswered": {
    "the connection broke during the write": (isLost) => lostResponse({ isLost }),
    "no other controller has written since": (holds) => lostResponse({ committed: holds ? 5 : 6 }),
    "the writes have not resumed": (holds) => lostResponse({ recovers: !holds }),
  },
  "controller-never-registers": {
    "the release has the bug": (holds) => timedOut({ release: holds ? "3.9.2" : "4.4.0" }),
    "a fault came first": (hasFault) => timedOut({ hasFault }),
    "the controller is still unregistered": (holds) => timedOut({ registers: !holds }),
  },
  "migration-event-dropped": {
    "the election was still being handled": (holds) => expired({ hasRead: !holds }),
    "no controller has taken over since": (holds) => expired({ recovers: !holds }),
    "no broker is the controller": (holds) => expiredBeforeCopy(holds ? controller : 1),
    "a change had not been written": (holds) => expiredInDualWrite(holds ? 0 : 1),
  },
  "unfencing-rolled-back": {
    "the broker was unfenced during the copy": (isInCopy) => copied({ isInCopy }),
    "the copy was aborted": (isAborted) => copied({ isAborted }),
    "the broker has a replica": (holds) => copied({ broker: holds ? 1 : 4 }),
    "the broker is still fenced": (holds) => copied({ recovers: !holds }),
  },
  "empty-migration-znode": {
    "the release has the bug": (holds) => created(holds ? "3.9.1" : "3.9.2", ""),
    "the znode is empty": (holds) => created("3.9.1", holds ? "" : "{}"),
  },
  "epoch-ahead-after-revert": {
    "the partition's epoch is higher": (holds) => reverted(holds ? 6 : 7),
  },
  "version-behind-after-revert": {
    "the version is lower": (holds) => stall(revertedFrom({ partitionEpoch: holds ? 2 : 0 })),
    "ZooKeeper has the last change": (holds) => stall(revertedFrom(holds ? {} : { isr: [1, 2] })),
    "a broker still has KRaft's state": (holds) => {
      const stream = revertedFrom({}).isr(1, 1, [1, 2, 3]).lead(1, 1).follow(2, 1, 1);
      return stall((holds ? stream : stream.restart(3, 1)).wait(60));
    },
    "the version is the znode's next one": (holds) =>
      waiverOf(
        revertedFrom({}).isr(2, 1, [2, 3], { version: holds ? 1 : 2 }),
        "PartitionStateMonotonic",
      ),
  },
};
