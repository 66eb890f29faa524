/**
 * Applies network faults to the links and connections between targets and their peers.
 *
 * Links count their own partitions and clogs. Other changes are kept in a list per link, from which
 * its settings are recomputed whenever a fault starts or ends.
 */
import { ActiveRule, type MessageRule, type SimNode, type World } from "../sim/index.ts";
import { getOrCreate } from "../util/maps.ts";
import { type Effect, effect, fallingShort, type Undo } from "./effect.ts";
import type { Direction } from "./kinds/fields.ts";
import { OF_THE_TRIAL } from "./targets.ts";

type Link = ReturnType<World["network"]["link"]>;

/** How a link treats messages. */
export interface LinkSetting {
  /** The latency added to each message, and the mean of a further random delay. */
  minimum: number;
  tail: number;
  lossPerMille: number;
  /** 0 means unlimited. */
  bytesPerSecond: number;
}

/** A fault's change to a link's settings. */
export type Change = (setting: LinkSetting) => void;

/** One direction between two nodes, by node ID. */
interface Path {
  readonly from: number;
  readonly to: number;
}

/** A link's original settings, and the changes that active faults make to them. */
interface Overlay {
  readonly link: Link;
  readonly extraLatency: Link["extraLatency"];
  readonly lossPerMille: number;
  readonly bytesPerSecond: number;
  readonly changes: Change[];
}

export class LinkEffects {
  readonly world: World;
  readonly #overlays = new Map<Link, Overlay>();

  constructor(world: World) {
    this.world = world;
  }

  /** If `peers` is null, the peers are all other nodes. */
  between(targets: readonly SimNode[], peers: readonly SimNode[] | null): StruckLinks {
    return new StruckLinks(this, targets, peers);
  }

  overlay({ from, to }: Path, change: Change): () => void {
    const link = this.world.network.link(from, to);
    const overlay = getOrCreate(this.#overlays, link, () => {
      const { extraLatency, lossPerMille, bytesPerSecond } = link;
      return { link, extraLatency, lossPerMille, bytesPerSecond, changes: [] };
    });
    const { changes } = overlay;
    const apply = (): void => {
      settle(overlay);
      this.world.network.capacity?.shareIfWindowsWait();
    };
    changes.push(change);
    apply();
    return () => {
      changes.splice(changes.indexOf(change), 1);
      apply();
      if (changes.length === 0) this.#overlays.delete(link);
    };
  }
}

/** Recomputes a link's settings from the original ones and the active faults. */
function settle({ link, extraLatency, lossPerMille, bytesPerSecond, changes }: Overlay): void {
  const { minimum, tail } = extraLatency ?? { minimum: 0, tail: 0 };
  const setting: LinkSetting = { minimum, tail, lossPerMille, bytesPerSecond };
  for (const change of changes) change(setting);
  const slowed = extraLatency !== null || setting.minimum + setting.tail > 0;
  link.extraLatency = slowed ? { minimum: setting.minimum, tail: setting.tail } : null;
  link.setLoss(Math.min(setting.lossPerMille, 990));
  link.bytesPerSecond = setting.bytesPerSecond;
}

export class StruckLinks {
  readonly #links: LinkEffects;
  readonly #targets: readonly SimNode[];
  readonly #peers: readonly SimNode[] | null;

  constructor(links: LinkEffects, targets: readonly SimNode[], peers: readonly SimNode[] | null) {
    this.#links = links;
    this.#targets = targets;
    this.#peers = peers;
  }

  /** Drops messages between the two groups. Without peers, the targets can still reach each other. */
  cut(direction: Direction): Effect {
    const { network, nodes } = this.#links.world;
    const peers = this.#peers ?? nodes.filter((node) => !this.#targets.includes(node));
    const paths = this.#paths(direction, peers);
    for (const { from, to } of paths) network.block(from, to);
    const cut = this.#onPaths(paths, () => {
      for (const { from, to } of paths) network.unblock(from, to);
    });
    const isOneSided =
      this.#peers === null && peers.every(({ name }) => OF_THE_TRIAL.includes(name));
    return fallingShort(cut, "futile", () =>
      isOneSided ? "no node is left on the other side. Set peers or shape" : null,
    );
  }

  /** Holds messages back. */
  clog(direction: Direction): Effect {
    const { network } = this.#links.world;
    const paths = this.#paths(direction);
    for (const { from, to } of paths) network.clog(from, to);
    return this.#onPaths(paths, () => {
      for (const { from, to } of paths) network.unclog(from, to);
    });
  }

  change(direction: Direction, change: Change): Effect {
    const paths = this.#paths(direction);
    const undos = paths.map((path) => this.#links.overlay(path, change));
    return this.#onPaths(paths, () => {
      for (const undo of undos) undo();
    });
  }

  /** Calls `act` once for each pair of nodes, to act on their connections. */
  eachPair(act: (world: World, one: SimNode, other: SimNode) => void): Effect {
    const { world } = this.#links;
    const done = new Set<number>();
    let wasConnected = false;
    for (const a of this.#targets) {
      for (const b of this.#peers ?? world.nodes) {
        const pair = Math.min(a.id, b.id) * 65_536 + Math.max(a.id, b.id);
        if (a === b || done.has(pair)) continue;
        done.add(pair);
        wasConnected ||= [...(a.context?.endpoints ?? [])].some(
          ({ peerNode }) => peerNode === b.id,
        );
        act(world, a, b);
      }
    }
    return fallingShort(
      effect(),
      "missed",
      () => (wasConnected ? null : "no connection was open"),
      { hasBegun: true },
    );
  }

  /** Adds a rule for messages from the peers to the targets. */
  rule(rule: Omit<MessageRule, "from" | "to">): Effect {
    const { network, nodes } = this.#links.world;
    const added: ActiveRule[] = [];
    const senders = this.#peers === null ? [null] : this.#peers.map(({ id }) => id);
    const all = this.#targets.length === nodes.length;
    const receivers = all ? [null] : this.#targets.map(({ id }) => id);
    for (const from of senders) {
      for (const to of receivers) added.push(new ActiveRule({ ...rule, from, to }));
    }
    network.rules.push(...added);
    const undo = () => {
      for (const one of added) network.rules.splice(network.rules.indexOf(one), 1);
    };
    const isBareApi = /^[A-Z][a-z]\w*$/.test(`${rule.type}`);
    const hint = isBareApi ? `. Write ${rule.type}.request or ${rule.type}.response` : "";
    const whyIdle = () =>
      added.some(({ applied }) => applied > 0) ? null : `it matched no ${rule.type} message${hint}`;
    return { ...effect(undo), whyIdle };
  }

  #onPaths(paths: readonly Path[], undo: Undo): Effect {
    const isClient = (id: number) => this.#links.world.node(id).group === "client";
    return fallingShort(effect(undo), "futile", () =>
      paths.length > 0 && paths.every(({ from, to }) => isClient(from) && isClient(to))
        ? "clients do not connect to each other"
        : null,
    );
  }

  /** Each direction once, in a fixed order. */
  #paths(direction: Direction, peers = this.#peers ?? this.#links.world.nodes): Path[] {
    const paths = new Map<number, Path>();
    const add = (from: number, to: number) => paths.set(from * 65_536 + to, { from, to });
    for (const target of this.#targets) {
      for (const peer of peers) {
        if (peer === target) continue;
        if (direction !== "out") add(peer.id, target.id);
        if (direction !== "in") add(target.id, peer.id);
      }
    }
    return [...paths.values()];
  }
}
