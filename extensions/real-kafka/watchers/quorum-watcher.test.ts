import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type {
  MetadataTruncated,
  QuorumVoteGranted,
} from "../../../src/model/kafka/quorum/observations.ts";
import { QuorumView } from "../../../src/observe/state/quorum-view.ts";
import { bytesToText } from "../../../src/protocol/bytes.ts";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch, stampBatch } from "../../../src/protocol/records.ts";
import { type ProcessContext, World } from "../../../src/sim/index.ts";
import { segmentPath } from "../decode/log-file.ts";
import { readReport } from "../decode/probe-reports.ts";
import { QuorumWatcher } from "./quorum-watcher.ts";

const root = mkdtempSync(join(tmpdir(), "trial-quorum-"));
afterAll(() => rmSync(root, { recursive: true }));

const NO_OP = bytesToText(Uint8Array.of(1, 20, 0, 0));

/** Fake controllers that consist of files and reports of the probe. */
function quorumOf(count: number, firstVoters = []) {
  const world = new World({ seed: "1" });
  const view = new QuorumView(world.observers);
  const folder = mkdtempSync(join(root, "quorum-"));
  const voters = Array.from({ length: count }, (_, id) => {
    return { id, name: `ctl${id}`, log: join(folder, String(id), "log") };
  });
  const quorum = new QuorumWatcher(
    world,
    voters,
    {
      before() {},
      after() {},
      incarnationName: String,
    },
    firstVoters,
  );
  const controllers = voters.map(({ id, log }) => {
    const watcher = quorum.watcher(id);
    let file = segmentPath(log, 0);
    mkdirSync(log, { recursive: true });
    writeFileSync(join(log, "..", "meta.properties"), `directory.id=disk${id}\n`);
    appendFileSync(file, "");
    const says = (role: string, epoch: number, highWatermark = -1, vote = -1) =>
      watcher.reported(readReport(`voter ${role}State ${epoch} -1 ${vote} ${highWatermark} 0 -1`));
    const start = () => {
      watcher.started({ node: id } as ProcessContext);
      says("Unattached", 0);
    };
    start();
    const write = (offset: number, epoch: number) => {
      const records = [{ timestamp: epoch, key: null, value: NO_OP, headers: [] }];
      appendFileSync(file, writeBatches([stampBatch(newBatch({ records }), offset, epoch)]));
      const { ino, size } = statSync(file);
      watcher.filesChanged?.();
      watcher.turnEnded();
      watcher.synced?.(ino, size);
      return size;
    };
    const keeps = (bytes: number) => {
      truncateSync(file, bytes);
      watcher.filesChanged?.();
    };
    const restartsAt = (offset: number) => {
      rmSync(file);
      file = segmentPath(log, offset);
      writeFileSync(file.replace(/\.log$/, "-0000000002.checkpoint"), "");
      appendFileSync(file, "");
      watcher.filesChanged?.();
      watcher.turnEnded();
    };
    return { says, start, write, keeps, restartsAt };
  });
  const committed = () => view.committed.map(({ baseOffset, epoch }) => `${baseOffset}/${epoch}`);
  return {
    world,
    view,
    committed,
    of: (id: number) => controllers[id] as (typeof controllers)[number],
  };
}

test("metadata is committed when the leader's high watermark passes it", () => {
  const { committed, of } = quorumOf(3);
  of(0).says("Leader", 1);
  for (const id of [0, 1, 2]) for (const offset of [0, 1]) of(id).write(offset, 1);
  expect(committed()).toEqual([]);
  of(0).says("Leader", 1, 1);
  of(1).says("Follower", 1, 2);
  expect(committed()).toEqual(["0/1"]);
});

test("a truncation is reported with the highest high watermark of that process", () => {
  const { world, of } = quorumOf(3);
  const known: number[] = [];
  world.observers.on<MetadataTruncated>("MetadataTruncated", (o) => known.push(o.known));
  const first = of(0).write(0, 1);
  of(0).write(1, 1);
  of(0).says("Follower", 1, 2);
  of(0).says("Resigned", 1);
  of(0).keeps(first);
  of(0).says("Follower", 2);
  expect(known).toEqual([2]);
});

test("each vote is reported once", () => {
  const { world, of } = quorumOf(3);
  const votes: string[] = [];
  world.observers.on<QuorumVoteGranted>("QuorumVoteGranted", ({ epoch, candidate }) => {
    votes.push(`${candidate} in ${epoch}`);
  });
  of(0).says("Unattached", 1, -1, 2);
  of(0).says("Follower", 1, -1, 2);
  of(0).says("Unattached", 2, -1, 2);
  expect(votes).toEqual(["2 in 1", "2 in 2"]);
});

test("records that the only voter lacks after a restart are lost and replaced", () => {
  const { view, committed, of } = quorumOf(1);
  of(0).says("Leader", 1);
  const safe = of(0).write(0, 1);
  of(0).write(1, 1);
  of(0).write(2, 1);
  of(0).says("Leader", 1, 3);
  of(0).keeps(safe);
  of(0).start();
  expect(view.voter(0).lost).toHaveLength(2);
  of(0).says("Leader", 2);
  of(0).write(1, 2);
  of(0).says("Leader", 2, 2);
  expect(committed()).toEqual(["0/1", "1/2"]);
});

test.each([
  ["is short", [[0, 1]]],
  ["has diverged", [0, 1, 2, 3].map((offset) => [offset, 1])],
])("a snapshot replaces a log that %s with the committed records", (_, own) => {
  const { world, view, of } = quorumOf(3);
  const seen: string[] = [];
  for (const kind of ["MetadataSnapshotFetched", "MetadataTruncated"]) {
    world.observers.on(kind, () => seen.push(kind));
  }
  for (const [offset, epoch] of own) of(2).write(offset, epoch);
  of(0).says("Leader", 2);
  for (const [offset, epoch] of [1, 2, 2, 2].entries()) of(0).write(offset, epoch);
  of(0).says("Leader", 2, 4);
  of(2).restartsAt(3);
  of(2).write(3, 2);
  expect(seen).toEqual(["MetadataSnapshotFetched"]);
  expect(view.voter(2).log).toEqual(view.committed);
});

test("in a dynamic quorum, only a listed controller with the listed disk has a vote", () => {
  const { view } = quorumOf(3, [
    { id: 0, directoryId: "disk0" },
    { id: 1, directoryId: "former" },
  ]);
  expect([0, 1, 2].map((id) => view.voter(id).hasVote)).toEqual([true, false, false]);
});
