import { describe, expect, it } from "vitest";
import { DiskError, SECOND, Volumes, World } from "./index.ts";

/** A running process whose directories `a` and `b` are on limited disks. */
function machine(limits, before = () => {}) {
  const world = new World({ seed: "disks" });
  const node = world.addNode({ name: "b1", group: "broker", factory: () => ({}) });
  const { disk } = node;
  world.start(node);
  for (const root of ["a/", "b/"]) disk.mount(root);
  before(disk);
  disk.limit(new Volumes(world, 0, { size: Infinity, rate: Infinity, cache: 1_000, ...limits }));
  const [volume] = disk.volumes.all;
  const seconds = {};
  const ends = (name) => () => {
    seconds[name] = world.now / SECOND;
  };
  const run = () => world.runUntil(100 * SECOND) && seconds;
  return { world, node, disk, volume, file: disk.appendFile("a/log"), ends, run };
}

describe("a disk with a size", () => {
  it("rejects every write from the first that does not fit, until it is enlarged", () => {
    const { disk, file } = machine({ size: 25 });
    file.append(1, 20);
    expect(() => file.append(2, 10)).toThrow("no space left");
    expect(() => file.append(2, 1)).toThrow(DiskError);
    expect(() => disk.cell("a/checkpoint").write(1, 0)).toThrow(DiskError);
    disk.appendFile("b/log").append(1, 25);
    disk.volumes.enlarge(30);
    file.append(2, 10);
  });

  it("counts exactly the bytes of its files, including those that it starts with", () => {
    const { disk, file, volume, world, node } = machine({ size: 1_000 }, (own) =>
      own.appendFile("a/old").append(1, 100),
    );
    const steps = [
      () => [1, 2, 3, 4].map((entry) => file.append(entry, 10 * entry)),
      () => file.truncate(3),
      () => file.splice(0, 2, [9], () => 7),
      () => disk.rename("a/log", "a/old"),
      () => disk.appendFile("a/new").append(1, 50),
      () => world.powerOff(node),
      () => disk.delete("a/old"),
      () => file.append(1, 5),
      () => disk.wipe(),
    ];
    expect(volume.usedBytes).toBe(100);
    for (const step of steps) {
      step();
      expect(volume.usedBytes).toBe(disk.usedBytes);
    }
    expect(volume.peak.bytes).toBe(200);
  });
});

describe("a disk with 100 bytes a second, which lets 100 bytes wait for writeback", () => {
  it("blocks a writer until it is no further behind than that", () => {
    const { file, node, volume, ends, run } = machine({ rate: 100 });
    const { queue } = volume;
    file.append(1, 100);
    expect(queue.blocks(queue.position)).toBe(false);
    file.append(2, 300);
    queue.awaitWriteback(node.context, queue.position, ends("write"));
    expect(run()).toEqual({ write: 3 });
  });

  it("shares its rate equally between writeback and reads, and wastes none", () => {
    const { file, node, volume, ends, run } = machine({ rate: 100 });
    file.append(1, 200);
    volume.queue.awaitWriteback(node.context, volume.queue.position, ends("write"));
    volume.queue.awaitRead(node.context, 50, ends("first"));
    volume.queue.awaitRead(node.context, 450, ends("second"));
    expect(run()).toEqual({ first: 1, write: 2, second: 7 });
  });

  it("syncs files one after another, ahead of other writeback", () => {
    const { disk, file, node, ends, run } = machine({ rate: 100 });
    const other = disk.appendFile("a/other");
    disk.syncLatency = 0;
    disk.appendFile("a/large").append(1, 900);
    for (const own of [file, other]) own.append(1, 100);
    node.context.sync(file, ends("first"));
    node.context.sync(other, ends("second"));
    expect(run()).toEqual({ first: 1, second: 2 });
  });

  it("has a lower rate only for a while", () => {
    const { world, node, volume, ends, run } = machine({ rate: 100 });
    volume.queue.awaitRead(node.context, 300, ends("read"));
    world.at(10 * SECOND, volume.queue.limit(10));
    expect(run()).toEqual({ read: 12 });
  });

  it("does not repeat a read that the cache still holds", () => {
    const { file } = machine({ rate: 100 });
    expect([file.readOld(7, 300), file.readOld(7, 300), file.readOld(7, 400)]).toEqual([
      300, 0, 100,
    ]);
    file.append(1, 601);
    expect([file.readOld(7, 400), file.readOld(8, 400)]).toEqual([400, 400]);
  });

  it("caches the bytes that were appended last on any disk, until the power fails", () => {
    const { disk, file, world, node } = machine({ rate: 100 }, (own) =>
      own.appendFile("a/log").append(0, 1),
    );
    const cached = () => [0, 1, 2].map((index) => file.isCached(index));
    for (const entry of [1, 2]) file.append(entry, 400);
    world.kill(node);
    expect(cached()).toEqual([false, true, true]);
    disk.appendFile("b/log").append(1, 201);
    expect(cached()).toEqual([false, false, true]);
    disk.unsynced = "kept";
    world.powerOff(node);
    expect(cached()).toEqual([false, false, false]);
  });
});
