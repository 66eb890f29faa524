/** Stand-ins for JVMs. They reach their watchers only as a JVM does: through probe lines, files and messages. */
import { appendFileSync, mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeBatches } from "../../../../src/protocol/record-batch.ts";
import { lastOffset, stampBatch } from "../../../../src/protocol/records.ts";
import { segmentPath } from "../../decode/log-file.ts";
import { readReport } from "../../decode/probe-reports.ts";
import { METADATA_LOG } from "../../nodes/first-voters.ts";
import { alterPartition, fetchRequest, fetchResponse, idOf } from "./encodings.ts";

export class Server {
  constructor(id, node, { watcher, folder, logged }) {
    Object.assign(this, { id, node, watcher, logged, disk: join(folder, "disk") });
  }

  /** Ends a turn in which the probe has reported these lines. */
  turn(...lines) {
    this.watcher.filesChanged?.();
    for (const line of lines) this.watcher.reported(readReport(line));
    this.watcher.turnEnded();
  }

  /** Responds to a built-in client. */
  respond(api, body, response) {
    const request = { api, clientId: "client", body };
    this.watcher.requested(request);
    this.watcher.responded(request, { errorCode: 0, ...response });
  }
}

class Log {
  /** Those of the active segment. */
  batches = [];

  constructor(server, name) {
    this.folder = join(server.disk, "logs", name);
    mkdirSync(this.folder, { recursive: true });
    this.roll(0);
  }

  get end() {
    return this.batches.length === 0 ? this.base : lastOffset(this.batches.at(-1)) + 1;
  }

  roll(base = this.end) {
    this.base = base;
    this.path = segmentPath(this.folder, base);
    this.rewrite([]);
  }

  append(batch, epoch, offset = this.end) {
    this.batches.push(stampBatch(batch, offset, epoch));
    appendFileSync(this.path, writeBatches(this.batches.slice(-1)));
  }

  rewrite(batches) {
    this.batches = batches;
    writeFileSync(this.path, writeBatches(batches));
  }

  truncate(offset) {
    this.rewrite(this.batches.filter(({ baseOffset }) => baseOffset < offset));
  }

  restartAt(offset) {
    rmSync(this.path);
    this.roll(offset);
  }
}

export class Controller extends Server {
  log = new Log(this, METADATA_LOG);
  state = { role: "Unattached", epoch: 0, leader: -1, vote: -1, highWatermark: -1, active: -1 };

  set(changes) {
    const { role, epoch, leader, vote, highWatermark, active } = Object.assign(this.state, changes);
    this.turn(
      `voter ${role}State ${epoch} ${leader} ${vote} ${highWatermark} ${this.log.base} ${active}`,
    );
  }

  append(batch, { syncs = true } = {}) {
    this.log.append(batch, this.state.epoch);
    this.turn();
    const { ino, size } = statSync(this.log.path);
    if (syncs) this.watcher.synced(ino, size);
  }
}

/** A replica of a topic's only partition. */
export class Replica {
  state = {
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    isr: [1, 2, 3],
    start: 0,
    highWatermark: 0,
    recoveryPoint: 0,
  };

  constructor(broker, topic) {
    Object.assign(this, { broker, topic, name: `${topic}-0` });
    this.log = new Log(broker, this.name);
  }

  configure({ minIsr = 2, retentionMs = 604_800_000 } = {}) {
    const followers = [1, 2, 3].filter((id) => id !== this.broker.id);
    this.broker.turn(
      `limits ${this.name} ${followers} false -1 ${minIsr} 2000 true ${retentionMs} -1`,
    );
    this.set();
  }

  set(changes, { epochs = "0:0,", producers = "" } = {}) {
    const { name, topic, log } = this;
    const state = Object.assign(this.state, changes);
    const role = `${state.leader} ${state.leaderEpoch} ${state.partitionEpoch} [${state.isr}] ${state.partitionEpoch}`;
    const offsets = `${state.start} ${state.highWatermark} ${log.end} ${log.base} ${state.recoveryPoint} -1`;
    this.broker.turn(
      `replica ${name} ${idOf(topic)} ${role} ${offsets}`,
      `derived ${name} ${log.end} ${epochs} ${producers}`,
    );
  }

  append(batch, { epoch = this.state.leaderEpoch, offset } = {}) {
    this.log.append(batch, epoch, offset);
    this.set();
  }

  /** A pass of the cleaner leaves these batches. */
  clean(batches) {
    this.log.rewrite(batches);
    this.broker.turn(`cleaned ${this.name}`);
  }

  delete() {
    rmSync(this.log.folder, { recursive: true });
    this.broker.turn(`stopped ${this.name}`);
  }

  propose(isr) {
    this.broker.watcher.heard(alterPartition(this.topic, this.state, isr), { node: 0 });
  }

  fetchFrom({ broker: leader, state }, requested = {}, result = {}) {
    const request = fetchRequest(this.broker.id, this.topic, {
      currentLeaderEpoch: this.state.leaderEpoch,
      fetchOffset: this.log.end,
      lastFetchedEpoch: this.log.batches.at(-1)?.partitionLeaderEpoch ?? -1,
      ...requested,
    });
    const response = fetchResponse(this.topic, { highWatermark: state.highWatermark, ...result });
    const peer = { node: leader.node.id };
    this.broker.watcher.heard(request, peer);
    leader.watcher.served(request);
    leader.watcher.served(response, request);
    this.broker.watcher.heard(response, peer);
  }

  /** Responds to the acks=all write of its last batch. */
  acknowledge(errorCode = 0) {
    const records = this.log.batches.at(-1);
    const topicData = [{ name: this.topic, partitionData: [{ index: 0, records }] }];
    const partitionResponses = [{ index: 0, errorCode, baseOffset: records?.baseOffset ?? -1 }];
    this.broker.respond(
      "Produce",
      { acks: -1, topicData },
      { responses: [{ name: this.topic, partitionResponses }] },
    );
  }

  /** Gives a read_committed consumer its whole log. */
  serve(currentLeaderEpoch = this.state.leaderEpoch) {
    const { topic, log } = this;
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset: 0, currentLeaderEpoch }] }];
    const partitions = [{ partitionIndex: 0, errorCode: 0, records: log.batches }];
    this.broker.respond(
      "Fetch",
      { isolationLevel: 1, topics },
      { responses: [{ topic, partitions }] },
    );
  }
}
