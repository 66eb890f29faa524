/** Faults of network links and connections. */

import { MILLISECOND, type PortDirection, SECOND } from "../../sim/index.ts";
import { effect, fallingShort, unlessZero } from "../effect.ts";
import { LOWER_DISK_RATE, lowerDiskRate } from "./disk-rate.ts";
import { byteRate, DIRECTION, duration, PEERS, rate, word } from "./fields.ts";
import { type FaultOf, INSTANT, linkFault, nodeFault, seriesFault, UNTIL_HEAL } from "./kind.ts";

const LINK = { peers: PEERS, direction: DIRECTION };
const BYTE_RATES = { least: 1, most: 1_000_000_000_000 };

export const CLOG = linkFault({
  kind: "clog",
  description: "Messages are held back, and delivered when the fault ends",
  duration: UNTIL_HEAL,
  fields: LINK,
  usual: true,
  obstacle: { of: "network", subject: "messages", state: "held back" },
  effects: { link: { hindrance: "blocked", blocks: "each-target" } },
  denseRank: 7,
  sample: (sampler) => sampler.link(),
  between: ({ direction }, links) => links.clog(direction),
});

export const SWIZZLE = seriesFault({
  kind: "swizzle",
  description: "The targets are clogged one after another, and unclogged in another order",
  duration: { rule: "default", duration: 5 * SECOND },
  fields: { by: duration("The time over which the starts and ends are spread", 1, 2 * SECOND) },
  effects: { link: { hindrance: "blocked", blocks: "each-target" } },
  sample(sampler) {
    const half = sampler.context.zooKeeper ? "half(servers)" : "half(brokers)";
    const by = sampler.random.between(1, 2000) * MILLISECOND;
    return { duration: sampler.duration("short"), target: sampler.target ?? half, by };
  },
  expand: ({ at, by, duration: lasts }, nodes, random) =>
    random.shuffle(nodes).map(({ name }): FaultOf<"clog", typeof LINK> => {
      const begin = at + random.below(by);
      const end = at + (lasts ?? 0) + random.below(by);
      const all = { target: name, peers: null, direction: "both" } as const;
      return { kind: "clog", at: begin, duration: Math.max(1, end - begin), ...all };
    }),
});

export const LATENCY = linkFault({
  kind: "latency",
  description: "Messages take longer",
  duration: UNTIL_HEAL,
  fields: {
    ...LINK,
    by: duration("Added to each message", 0),
    /** The longest delay is 4.85 times the mean. */
    jitter: duration("The mean of an additional random delay", 0, 0),
  },
  usual: true,
  obstacle: { of: "network", subject: "the network", state: "slow", isMild: true },
  effects: { link: { hindrance: "slow", latency: ({ by, jitter }) => ({ fixed: by, jitter }) } },
  forms: [{ by: "800ms" }],
  sample(sampler) {
    const by = sampler.random.pick([5, 20, 100, 500, 2000]) * MILLISECOND;
    return { ...sampler.link(), by, jitter: sampler.random.pick([0, by]) };
  },
  /** Latencies add up. */
  between: ({ direction, by, jitter }, links) =>
    unlessZero(
      "by",
      by + jitter,
      links.change(direction, (setting) => {
        setting.minimum += by;
        setting.tail += jitter;
      }),
    ),
});

export const LOSS = linkFault({
  kind: "loss",
  description: "Packets are lost, so messages wait for retransmission",
  duration: UNTIL_HEAL,
  fields: { ...LINK, perMille: rate(900) },
  usual: true,
  obstacle: { of: "network", subject: "packets", state: "lost", isMild: true },
  effects: { link: { hindrance: "lost", lostPerMille: ({ perMille }) => perMille } },
  forms: [{ rate: "30%" }],
  denseRank: 8,
  sample: (sampler) => ({ ...sampler.link(), perMille: sampler.random.between(10, 500) }),
  /** Loss rates combine as independent probabilities. */
  between: ({ direction, perMille }, links) =>
    links.change(direction, (setting) => {
      setting.lossPerMille += perMille - Math.floor((setting.lossPerMille * perMille) / 1000);
    }),
});

export const BANDWIDTH = linkFault({
  kind: "bandwidth",
  description: "Messages queue for a link with limited bandwidth",
  duration: UNTIL_HEAL,
  fields: {
    ...LINK,
    bytesPerSecond: byteRate("The limit for each direction between each pair of nodes", BYTE_RATES),
  },
  obstacle: { of: "network", subject: "bandwidth", state: "limited", isMild: true },
  effects: { link: { hindrance: "slow", linkRate: ({ bytesPerSecond }) => bytesPerSecond } },
  forms: [{ bytesPerSecond: 500 }],
  sample(sampler) {
    const bytesPerSecond = sampler.random.pick([10_000, 100_000, 1_000_000]);
    return { ...sampler.link(), bytesPerSecond };
  },
  /** The lowest limit applies. */
  between: ({ direction, bytesPerSecond }, links) =>
    links.change(direction, (setting) => {
      const before = setting.bytesPerSecond;
      setting.bytesPerSecond = before === 0 ? bytesPerSecond : Math.min(before, bytesPerSecond);
    }),
});

export const CAPACITY = nodeFault({
  kind: "capacity",
  description:
    "A node's network has a lower rate, which all its connections share, or a broker's disks have",
  duration: UNTIL_HEAL,
  fields: {
    direction: DIRECTION,
    bytesPerSecond: byteRate(
      "The limit for each direction of each target, or for each of its disks",
      BYTE_RATES,
    ),
    of: {
      ...word(["network", "disk"], "What is limited. A disk needs a rate in `capacity`"),
      isRare: true as const,
    },
  },
  needsNaming: true,
  obstacle: { of: "machine", subject: "the network's capacity", state: "limited", isMild: true },
  effects: { link: { nodeRate: ({ bytesPerSecond }) => bytesPerSecond } },
  otherEffects: ({ of }) => (of === "disk" ? LOWER_DISK_RATE : undefined),
  forms: [{ bytesPerSecond: 2_000 }],
  sample(sampler) {
    const { target, duration: lasts, direction } = sampler.link();
    const bytesPerSecond = sampler.random.pick([10_000, 100_000, 1_000_000]);
    return { target, duration: lasts, direction, bytesPerSecond };
  },
  strike({ direction, bytesPerSecond, of }, struck) {
    if (of === "disk") return lowerDiskRate(bytesPerSecond, struck);
    const { node } = struck;
    const { network } = struck.world;
    const sides = direction === "both" ? (["in", "out"] as const) : [direction];
    const ratesOf = (side: PortDirection): number[] =>
      network.capacity?.port(node.id, side).rates ?? [];
    const limits = sides.map((side) => ({
      side,
      since: ratesOf(side).length,
      undo: network.limit(node.id, side, bytesPerSecond),
    }));
    let applied = sides.length;
    const limited = effect(() => {
      applied = limits.filter(({ side, since }) =>
        ratesOf(side).includes(bytesPerSecond, since),
      ).length;
      for (const { undo } of limits) undo();
    });
    const partly = fallingShort(
      limited,
      "partial",
      () => (applied < sides.length ? `${node.name} had a lower rate in one direction` : null),
      { hasBegun: true },
    );
    return fallingShort(
      partly,
      "missed",
      () => (applied === 0 ? `${node.name} had a lower rate` : null),
      { hasBegun: true },
    );
  },
});

export const RESET = linkFault({
  kind: "reset",
  description: "Open connections are reset",
  duration: INSTANT,
  fields: { peers: PEERS },
  effects: { link: { hindrance: "reset" } },
  denseRank: 9,
  sample: (sampler) => ({ duration: 0, ...sampler.sides() }),
  between: (_, links) => links.eachPair((world, one, other) => world.reset(one, other)),
});

export const HALF_OPEN = linkFault({
  kind: "half-open",
  description: "Open connections go dead silently, and neither side receives anything more",
  duration: INSTANT,
  fields: { peers: PEERS },
  obstacle: { of: "network", subject: "connections", state: "half open" },
  effects: { link: { hindrance: "dead-path" } },
  sample: (sampler) => ({ duration: 0, ...sampler.sides() }),
  between: (_, links) => links.eachPair((world, one, other) => world.halfOpen(one, other)),
});
