import { appendFileSync, mkdirSync, mkdtempSync, rmSync, statSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type {
  MetadataTruncated,
  QuorumVoteGranted,
} from "../../model/kafka/quorum/observations.ts";
import { QuorumView } from "../../observe/state/quorum-view.ts";
import { bytesToText } from "../../protocol/bytes.ts";
import { writeBatches } from "../../protocol/record-batch.ts";
import { newBatch, stampBatch } from "../../protocol/records.ts";
import { type ProcessContext, World } from "../../sim/index.ts";
import { readReport } from "../decode/probe-reports.ts";
import { QuorumWatcher } from "./quorum-watcher.ts";

const root = mkdtempSync(join(tmpdir(), "trial-quorum-"));
afterAll(() => rmSync(root, { recursive: true }));

const NO_OP = bytesToText(Uint8Array.of(1, 20, 0, 0));

/** Fake controllers that consist of files and reports of the probe. */
function quorumOf(count: number) {
  const world = new World({ seed: "1" });
  const view = new QuorumView(world.observers);
  const folder = mkdtempSync(join(root, "quorum-"));
  const voters = Array.from({ length: count }, (_, id) => {
    return { id, name: `ctl${id}`, log: join(folder, String(id)) };
  });
  const quorum = new QuorumWatcher(world, voters, {
    before() {},
    after() {},
    incarnationName: String,
  });
  const controllers = voters.map(({ id, log }) => {
    const watcher = quorum.watcher(id);
    const file = join(log, "00000000000000000000.log");
    mkdirSync(log);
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
    return { says, start, write, keeps };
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
