/** The faults that the platform under a broker causes: its volume, its supervisor and its address. */
import { Completion, SECOND, type SimNode, type StaleAddress } from "../../sim/index.ts";
import { effect, fallingShort } from "../effect.ts";
import type { StruckNode } from "../node-effects.ts";
import type { FaultSampler } from "../sampler.ts";
import { duration, word } from "./fields.ts";
import { nodeFault, UNTIL_HEAL } from "./kind.ts";

function sampleBroker(sampler: FaultSampler): string {
  const partition = sampler.partition();
  const leaders = partition === null ? [] : [`leader(${partition})`];
  return sampler.target ?? sampler.random.pick(["any(brokers)", ...leaders]);
}

/** Kills the process. It starts again at once, unless another fault keeps it down. */
function restart(struck: StruckNode): void {
  struck.down(() => struck.world.kill(struck.node)).undo();
}

/**
 * Even writes to the page cache block. A graceful shutdown or a start waits until the volume
 * responds again, but SIGKILL still ends the process. In KRaft, the broker cannot learn of a new
 * active controller, so it is fenced if that changes. For a combined node that was itself the
 * active controller, only the model has shown this fencing.
 */
export const DISK_HANG = nodeFault({
  kind: "disk-hang",
  description:
    "Reads and writes on a broker's volume block until the fault ends, while the process keeps its session",
  duration: UNTIL_HEAL,
  fields: {},
  needsBroker: true,
  obstacle: { of: "machine", subject: "the disk", state: "hung", condition: "has a hung disk" },
  effects: { node: { stalls: "threads" }, disk: { hangs: true } },
  sample: (sampler) => ({ target: sampleBroker(sampler), duration: sampler.duration() }),
  strike(_, struck) {
    const { disk } = struck.node;
    const hang = disk.hang ?? new Completion<void>();
    disk.hang = hang;
    struck.add("hung", 1);
    const hung = effect(() => {
      if (struck.add("hung", -1) > 0) return;
      disk.hang = null;
      hang.resolve();
    });
    return struck.whileRunning(hung);
  },
});

export const SLOW_RECOVERY = nodeFault({
  kind: "slow-recovery",
  description:
    "A broker is killed and restarts at once. Until the fault ends, it is slow to load its logs after each unclean stop",
  duration: UNTIL_HEAL,
  fields: {
    by: duration("The time that loading takes", 1),
    restartAfter: duration(
      "A broker that has been loading for this long is killed and starts over, as by a liveness probe; 0 means never",
      0,
      0,
    ),
  },
  needsBroker: true,
  effects: { node: { stopsAs: ["NodeKilled"], shutdown: "crash", slowsRecovery: true } },
  forms: [{ by: "20s" }, { by: "20s", restartAfter: "3s" }],
  sample(sampler) {
    const target = sampleBroker(sampler);
    const by = Math.ceil(sampler.duration() / SECOND) * SECOND;
    const restartAfter = sampler.random.pick([0, 0, by / 2]);
    return { target, duration: 2 * by, by, restartAfter };
  },
  strike({ by, restartAfter }, struck) {
    const { node } = struck;
    let latest: Completion<void> | null = null;
    const delay = (): Completion<void> => {
      const { context } = node;
      const loaded = new Completion<void>();
      latest = loaded;
      const isCutShort = restartAfter > 0 && restartAfter < by;
      struck.after(isCutShort ? restartAfter : by, () => {
        if (!isCutShort) loaded.resolve();
        else if (!loaded.settled && node.context === context) restart(struck);
      });
      return loaded;
    };
    node.disk.recoveryDelays.add(delay);
    const degree = node.running ? "partial" : "missed";
    restart(struck);
    const slow = effect(() => {
      node.disk.recoveryDelays.delete(delay);
      latest?.resolve();
    });
    return fallingShort(slow, degree, () =>
      latest === null ? `${node.name} did not recover its logs while the fault lasted` : null,
    );
  },
});

export const NEW_ADDRESS = nodeFault({
  kind: "new-address",
  description:
    "A broker shuts down and returns under its name at another address. Until the fault ends, the processes that were already running connect to the old one",
  duration: UNTIL_HEAL,
  fields: {
    down: duration(
      "The time from SIGTERM to the restart; a shutdown that takes longer is cut short",
      0,
      SECOND,
    ),
    old: word(
      ["silent", "reused"],
      "Whether the old address drops all packets, or leads to the next broker in the order of IDs. With `reused`, the end of the fault resets the misrouted connections. With ZooKeeper, it also restarts the moved broker if any broker connected to the old address",
    ),
    stale: word(["all", "clients", "brokers"], "Which processes keep the old address"),
  },
  needsBroker: true,
  obstacle: { of: "network", subject: "the address", state: "changed" },
  effects: {
    node: {
      stopsAs: ["NodeKilled", "NodeExited"],
      shutdown: "graceful",
      downtime: ({ down }) => down,
    },
    link: { hindrance: "old-address" },
  },
  forms: [{}, { old: "reused" }],
  sample: (sampler) => ({
    target: sampleBroker(sampler),
    duration: SECOND + sampler.duration(),
    down: SECOND,
    old: sampler.random.pick(["silent", "reused"] as const),
    stale: sampler.random.pick(["all", "clients", "brokers"] as const),
  }),
  strike({ down, old, stale, duration: lasts }, struck) {
    const { world, node } = struck;
    const brokers = world.nodesOf("broker");
    const next = brokers[(brokers.indexOf(node) + 1) % brokers.length] as SimNode;
    const before = world.nodes.map(({ context }) => context);
    const address: StaleAddress = {
      of: node.id,
      connections: [],
      leadsTo: old === "reused" && next !== node ? next.id : null,
      // The broker has its old address until its process has ended.
      isUsedBy: (id) =>
        before[node.id]?.alive !== true &&
        before[id]?.alive === true &&
        keepsOldAddress(stale, world.node(id).group === "broker"),
    };
    world.network.staleAddresses.add(address);
    const back = new Completion<void>();
    back.onSettled(struck.down(() => struck.stop()).undo);
    struck.after(down, () => back.resolve());
    const moved = effect(() => {
      world.network.staleAddresses.delete(address);
      back.resolve();
      if (address.leadsTo !== null) repairMisrouting(address, struck);
    });
    return fallingShort(moved, "partial", () => {
      if (old === "reused" && next === node) return "there is no other broker to reuse the address";
      return down < (lasts ?? Infinity) ? null : `it ended before ${node.name} was back`;
    });
  },
});

/**
 * Does what an operator has to. Kafka keeps a working connection to the wrong broker, and a ZooKeeper
 * controller repeats the roles that it sent there only when the right one registers again.
 */
function repairMisrouting({ connections }: StaleAddress, struck: StruckNode): void {
  const { world } = struck;
  for (const connection of connections) if (connection.open) connection.reset();
  const isFromBroker = connections.some(({ node }) => world.node(node).group === "broker");
  if (isFromBroker && world.nodesOf("zookeeper").length > 0) restart(struck);
}

/** Interprets the field `stale` of a `new-address`. */
export function keepsOldAddress(stale: "all" | "clients" | "brokers", isBroker: boolean): boolean {
  return stale === "all" || isBroker === (stale === "brokers");
}
