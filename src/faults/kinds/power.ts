/** Faults that end a process and may lose data on its disk. */
import type { Tripwire } from "../../sim/index.ts";
import { effect, fallingShort } from "../effect.ts";
import { integer, word } from "./fields.ts";
import { nodeFault, UNTIL_HEAL, UNTIL_HEAL_OR_EVER } from "./kind.ts";

export const POWER_OFF = nodeFault({
  kind: "power-off",
  description: "The machine loses power: unsynced data is lost, and its peers are not notified",
  duration: UNTIL_HEAL_OR_EVER,
  fields: {
    torn: word(["maybe", "always", "never"], "Whether the write in progress is torn"),
    unsynced: word(
      ["maybe", "lost", "kept"],
      "Whether a random part of the unsynced data is lost, all of it, or none",
    ),
  },
  losesData: true,
  usual: true,
  effects: {
    node: { stopsAs: ["NodePoweredOff"], shutdown: "crash", keepsDown: true },
    disk: { loses: "unsynced" },
  },
  forms: [{ unsynced: "lost" }, { torn: "always" }],
  denseRank: 3,
  sample: (sampler) => ({ ...sampler.outage(), torn: "maybe", unsynced: "maybe" }),
  strike: ({ torn, unsynced: outcome }, struck) =>
    struck.down(() => {
      const { disk } = struck.node;
      const { tearing, tearPerMille, unsynced } = disk;
      disk.unsynced = outcome === "maybe" ? "random" : outcome;
      if (torn !== "maybe") {
        disk.tearing = torn === "always";
        disk.tearPerMille = 1000;
      }
      struck.world.powerOff(struck.node);
      disk.tearing = tearing;
      disk.tearPerMille = tearPerMille;
      disk.unsynced = unsynced;
    }),
});

export const CRASH_POINT = nodeFault({
  kind: "crash-point",
  description:
    "The process dies at its n-th write, sync, deletion or truncation, in the middle of an operation",
  duration: UNTIL_HEAL,
  fields: {
    step: word(
      ["write", "sync", "delete", "truncate"],
      "Whether it dies before the n-th write, deletion or truncation, or after the n-th sync but before learning of it",
    ),
    nth: integer("Which of those steps, counted from the start of the fault", {
      fallback: 1,
      least: 1,
      most: 1_000_000_000,
    }),
    by: word(["kill", "power-off"], "How it dies; a kill keeps the page cache"),
  },
  losesData: true,
  effects: {
    node: { stopsAs: ["NodeKilled", "NodePoweredOff"], shutdown: "crash", diesAtDiskStep: true },
  },
  forms: [{ by: "power-off" }],
  denseRank: 4,
  sample(sampler) {
    const target = sampler.machine();
    const step = sampler.random.pick(["write", "sync"] as const);
    const nth = sampler.random.between(1, 50);
    const by = sampler.random.pick(["kill", "power-off"] as const);
    return { duration: sampler.duration(), target, step, nth, by };
  },
  /** The crash point stays armed until it fires. The process restarts when the fault ends. */
  strike({ step, nth, by }, struck) {
    const { node, world } = struck;
    const { disk } = node;
    if (!disk.seesRemovals && (step === "delete" || step === "truncate")) {
      const note = `step: ${step} is not simulated for the files of ${node.name}`;
      return fallingShort({ ...effect(), note }, "missed", () => note);
    }
    let isDown = false;
    const strike = () => {
      struck.add("down", 1);
      isDown = true;
      if (by === "kill") world.kill(node);
      else world.powerOff(node);
    };
    const tripwire: Tripwire = { step, left: nth, strike };
    const note = disk.tripwire === null ? null : `${node.name} already had a crash point`;
    disk.tripwire = tripwire;
    return struck.onDisk({
      note,
      whyIdle: () => (isDown ? null : `${node.name} did not reach that ${step}`),
      undo: () => {
        if (disk.tripwire === tripwire) disk.tripwire = null;
        if (isDown) struck.up();
      },
    });
  },
});

export const WIPE_DISK = nodeFault({
  kind: "wipe-disk",
  description: "The machine loses power and restarts with an empty disk",
  duration: UNTIL_HEAL,
  fields: {},
  losesData: true,
  effects: {
    node: { stopsAs: ["NodePoweredOff"], shutdown: "crash", keepsDown: true },
    disk: { loses: "everything" },
  },
  sample: (sampler) => sampler.outage(),
  strike(_, struck) {
    const wiped = struck.down(() => {
      struck.world.powerOff(struck.node);
      struck.node.disk.wipe();
    });
    return struck.onDisk(wiped, "partial");
  },
});
