import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch, stampBatch } from "../../../src/protocol/records.ts";
import { type ProcessContext, World } from "../../../src/sim/index.ts";
import { readStoredBatches } from "../decode/stored-batches.ts";
import { RealDisk } from "./real-disk.ts";

const folders: string[] = [];

afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

/** A node whose disk holds one file of ten bytes. */
function machine() {
  const home = mkdtempSync(join(tmpdir(), "trial-disk-"));
  folders.push(home);
  const folder = join(home, "disk");
  mkdirSync(folder);
  const file = join(folder, "state");
  writeFileSync(file, "0123456789");
  const disk = new RealDisk(folder);
  const world = new World({ seed: "1" });
  let process: ProcessContext | null = null;
  const node = world.addNode({
    name: "b1",
    group: "broker",
    disk,
    factory: (context) => {
      process = context;
      disk.begin(context);
      return {};
    },
  });
  world.start(node);
  return { world, node, disk, file, process: process as unknown as ProcessContext };
}

describe("the disk of a JVM", () => {
  it.each([0, 4, 9])("loses what was appended after a truncation to %i bytes", (length) => {
    const { world, node, disk, file } = machine();
    truncateSync(file, length);
    disk.noteTruncations();
    appendFileSync(file, "abcdefghij");
    disk.unsynced = "lost";
    world.powerOff(node);
    expect(readFileSync(file, "utf8")).toBe("0123456789".slice(0, length));
  });

  it("keeps only synced data after a power loss", () => {
    const { world, node, disk, file } = machine();
    disk.unsynced = "lost";
    disk.tearing = false;
    appendFileSync(file, "synced");
    const { ino, size } = statSync(file);
    const done: number[] = [];
    disk.sync(ino, size, () => done.push(world.now));
    world.runUntil(10_000);
    appendFileSync(file, "not synced");
    world.powerOff(node);
    expect(done).toEqual([disk.syncLatency]);
    expect(readFileSync(file, "utf8")).toBe("0123456789synced");
  });

  it("keeps all data when the process is killed", () => {
    const { world, node, file } = machine();
    appendFileSync(file, "more");
    world.kill(node);
    expect(readFileSync(file, "utf8")).toBe("0123456789more");
  });

  it("loses data that the disk falsely reported as synced", () => {
    const { world, node, disk, file } = machine();
    disk.unsynced = "lost";
    disk.tearing = false;
    writeFileSync(file, "0123456789abc");
    disk.lying = true;
    disk.sync(statSync(file).ino, 13, () => {});
    world.runUntil(10_000);
    world.powerOff(node);
    expect(statSync(file).size).toBe(10);
  });

  it("notifies the process once that the disk is full", () => {
    const { disk } = machine();
    disk.changedState();
    disk.full = true;
    expect(disk.changedState()).toEqual({ writes: 0, state: "f" });
    expect(disk.changedState()).toBeNull();
  });
});

it("never lets bit rot pass for an intact batch with another offset or epoch", () => {
  const { disk, file } = machine();
  const records = [{ timestamp: 1, key: null, value: "v", headers: [] }];
  const log = writeBatches([0, 1].map((offset) => stampBatch(newBatch({ records }), offset, 7)));
  const random = new World({ seed: "1" }).random.stream("rot");
  for (let i = 0; i < 100; i++) {
    writeFileSync(`${file}.log`, log);
    expect(disk.rot(random, "")).toBe("state.log");
    const rotten = readFileSync(`${file}.log`);
    expect(rotten.equals(log)).toBe(false);
    const { batches } = readStoredBatches(rotten, { skipsDamaged: true });
    for (const { baseOffset, partitionLeaderEpoch } of batches) {
      expect(["0/7", "1/7"]).toContain(`${baseOffset}/${partitionLeaderEpoch}`);
    }
  }
});
