/** Disk faults that leave the process running. */
import { MILLISECOND } from "../../sim/index.ts";
import { type Effect, effect, fallingShort, type Undo } from "../effect.ts";
import type { StruckNode } from "../node-effects.ts";
import type { FaultSampler } from "../sampler.ts";
import { duration, integer, text } from "./fields.ts";
import { INSTANT, nodeFault, UNTIL_HEAL } from "./kind.ts";

function sampleDefect(sampler: FaultSampler) {
  const { sign: _, ...defect } = sampler.defect();
  return defect;
}

/** The effect of a fault that changes only how the running process's syncs behave. */
function onSyncs(struck: StruckNode, undo: Undo): Effect {
  return struck.onDisk(struck.whileRunning(effect(undo)));
}

/** Says that no path on the disk starts with `prefix`, and lists its directories, or returns null. */
function whyMissing(struck: StruckNode, directory: string, prefix: string): string | null {
  const files = struck.files();
  if (files === null || files.some((path) => path.startsWith(prefix))) return null;
  const parents = new Set(files.map((path) => path.slice(0, Math.max(0, path.lastIndexOf("/")))));
  const all = [...parents].filter((parent) => parent !== "");
  const outermost = all.filter((one) => !all.some((other) => one.startsWith(`${other}/`)));
  const others = outermost.length === 0 ? "" : `, only ${outermost.sort().join(", ")}`;
  return `${struck.node.name} has no directory "${directory}"${others}`;
}

export const LYING_FSYNC = nodeFault({
  kind: "lying-fsync",
  description: "fsync returns without making anything durable, which a later power loss exposes",
  duration: UNTIL_HEAL,
  fields: {},
  losesData: true,
  usual: true,
  effects: { disk: { ignoresSyncs: true } },
  sample: sampleDefect,
  strike(_, struck) {
    const { disk } = struck.node;
    disk.lying = struck.add("lying", 1) > 0;
    return onSyncs(struck, () => {
      disk.lying = struck.add("lying", -1) > 0;
    });
  },
});

export const SLOW_DISK = nodeFault({
  kind: "slow-disk",
  description: "Each fsync takes longer",
  duration: UNTIL_HEAL,
  fields: { by: duration("Added to each fsync", 1) },
  obstacle: {
    of: "machine",
    subject: "the disk",
    state: "slow",
    isMild: true,
    condition: "has a slow disk",
  },
  effects: { disk: { syncDelay: ({ by }) => by } },
  forms: [{ by: "500ms" }],
  denseRank: 10,
  sample: (sampler) => ({
    ...sampleDefect(sampler),
    by: sampler.random.pick([10, 100, 1000]) * MILLISECOND,
  }),
  strike({ by }, struck) {
    const { disk } = struck.node;
    disk.extraSyncLatency += by;
    return onSyncs(struck, () => {
      disk.extraSyncLatency -= by;
    });
  },
});

export const DISK_STALL = nodeFault({
  kind: "disk-stall",
  description: "No fsync completes until the fault ends",
  duration: {
    rule: "required",
    why: "a stalled fsync needs to know when it will complete",
  },
  fields: {},
  obstacle: {
    of: "machine",
    subject: "the disk",
    state: "stalled",
    isMild: true,
    condition: "has a stalled disk",
  },
  effects: { node: { stalls: "syncs" } },
  sample: sampleDefect,
  strike({ duration: lasts }, struck) {
    const { world, stalls } = struck;
    const { disk } = struck.node;
    const until = world.now + (lasts ?? 0);
    stalls.push(until);
    disk.stalledUntil = Math.max(...stalls);
    return onSyncs(struck, () => {
      stalls.splice(stalls.indexOf(until), 1);
      disk.stalledUntil = Math.max(0, ...stalls);
    });
  },
});

export const DISK_FULL = nodeFault({
  kind: "disk-full",
  description: "Writes fail because the disk has no space left",
  duration: UNTIL_HEAL,
  fields: {},
  obstacle: {
    of: "machine",
    subject: "the disk",
    state: "full",
    isMild: true,
    condition: "has a full disk",
  },
  effects: {
    node: { stopsAs: ["NodeExited"], shutdown: "crash" },
    disk: { rejectsWrites: "full" },
  },
  sample: sampleDefect,
  strike(_, struck) {
    const { disk } = struck.node;
    disk.full = struck.add("full", 1) > 0;
    const full = effect(() => {
      disk.full = struck.add("full", -1) > 0;
      struck.repaired();
    });
    return struck.onDisk(full);
  },
});

export const IO_ERROR = nodeFault({
  kind: "io-error",
  description: "Writes fail with an I/O error",
  duration: UNTIL_HEAL,
  fields: {
    directory: text(
      "Limits the fault to one directory of log.dirs; by default the whole disk fails. The directory stays offline until its broker restarts, at the latest when the cluster is healed",
    ),
  },
  obstacle: {
    of: "machine",
    subject: "the disk",
    state: "failing",
    isMild: true,
    condition: "has a failing disk",
  },
  effects: {
    node: { stopsAs: ["NodeExited"], shutdown: "crash" },
    disk: { rejectsWrites: "failing" },
  },
  sample: (sampler) => ({ ...sampleDefect(sampler), directory: null }),
  strike({ directory }, struck) {
    const { disk } = struck.node;
    const prefix = directory === null ? null : `${directory}/`;
    if (prefix === null) disk.failing = struck.add("failing", 1) > 0;
    else disk.failingPrefixes = [...disk.failingPrefixes, prefix];
    const missing = () =>
      directory === null ? null : whyMissing(struck, directory, `${directory}/`);
    // The directory may be created or deleted while the fault lasts.
    let reason = missing();
    const failing = effect(() => {
      reason &&= missing();
      if (prefix === null) disk.failing = struck.add("failing", -1) > 0;
      else {
        const rest = [...disk.failingPrefixes];
        rest.splice(rest.indexOf(prefix), 1);
        disk.failingPrefixes = rest;
      }
      struck.repaired();
    });
    return struck.onDisk(fallingShort(failing, "futile", () => reason));
  },
});

export const BIT_ROT = nodeFault({
  kind: "bit-rot",
  description: "Stored data is corrupted, which a checksum detects when it is read",
  duration: INSTANT,
  fields: {
    entries: integer(
      "How many record batches or ZooKeeper transactions to corrupt, chosen at random",
      {
        fallback: 1,
        least: 1,
        most: 1_000_000,
      },
    ),
    directory: text("Limits the fault to files whose path starts with this"),
  },
  losesData: true,
  effects: { disk: { corrupts: true } },
  forms: [{ entries: 2 }],
  sample(sampler) {
    const target = sampler.machine();
    return { duration: 0, target, entries: sampler.random.between(1, 3), directory: null };
  },
  strike({ entries, directory }, struck) {
    const { world, node } = struck;
    const random = world.random.stream("faults/rot");
    let found = 0;
    for (let i = 0; i < entries; i++) {
      if (node.disk.rot(random, directory ?? "") !== null) found++;
    }
    const why = node.disk.canRot
      ? `${node.name} had nothing on its disk`
      : `it is not simulated for the files of ${node.name}`;
    const note = found > 0 ? null : why;
    const missing =
      found > 0 || directory === null || !node.disk.canRot
        ? null
        : whyMissing(struck, directory, directory);
    return struck.onDisk(fallingShort({ ...effect(), note }, "missed", () => missing ?? note));
  },
});
