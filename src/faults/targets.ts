/**
 * Target expressions name the nodes of a fault, directly or by role. They are resolved when the
 * fault starts.
 *
 *     b1        b1, zk2        brokers        rack(a)        zone(a)        any
 *     leader(orders-0)   isr(orders-0)   followers(orders-0)   controller   zk-leader
 *     controllers   controller-leader        (KRaft)
 *     coordinator(billing)
 *     any(isr(orders-0))   some(2, brokers)   majority(zookeeper)   except(brokers, controller)
 *
 * Only `any`, `some`, `half` and `majority` consume randomness. A list of names never does, so a
 * recorded plan replays exactly.
 */

import type { Roles } from "../observe/state/roles.ts";
import type { RandomStream, SimNode, World } from "../sim/index.ts";
import { suggestion } from "../util/nearest.ts";

/** Roles of a partition. */
const PARTITION_ROLES = ["leader", "followers", "isr", "in-sync-followers", "replicas"] as const;
type PartitionRole = (typeof PARTITION_ROLES)[number];

/** Targets without an argument. */
const WORDS = [
  "controller",
  "controllers",
  "controller-leader",
  "zk-leader",
  "zk-followers",
  "brokers",
  "zookeeper",
  "servers",
  "clients",
  "all",
  "none",
  "any",
] as const;
type Word = Exclude<(typeof WORDS)[number], "any">;

/** Targets that take an argument. */
const FUNCTIONS = [
  "any",
  "some",
  "half",
  "majority",
  "except",
  "rack",
  "zone",
  "coordinator",
] as const;

/** What `trial explain target` prints. */
export const TARGET_FORMS: string = [
  `Name a node such as b1, zk2, p1 or c1, or use one of these: ${WORDS.join(", ")},`,
  `${[...PARTITION_ROLES.map((role) => `${role}(orders-0)`), ...FUNCTIONS.map(exampleOf)].join(", ")}.`,
  "The last one is the coordinator of a consumer group. The transaction coordinator is",
  "leader(__transaction_state-0) if you set transaction.state.log.num.partitions to 1.",
  "A rack has only brokers, and needs cluster.racks or zones. A zone also has the quorum's servers and the clients,",
  "and needs the scenario's field zones.",
].join(" ");

export type Target =
  | { readonly type: "node"; readonly name: string }
  | { readonly type: "word"; readonly word: Word }
  | {
      readonly type: "role";
      readonly role: PartitionRole;
      readonly topic: string;
      readonly partition: number;
    }
  | { readonly type: "rack"; readonly rack: string }
  | { readonly type: "zone"; readonly zone: string }
  /** The coordinator of a consumer group. */
  | { readonly type: "coordinator"; readonly group: string }
  | { readonly type: "some"; readonly count: number; readonly of: Target }
  | { readonly type: "half" | "majority"; readonly of: Target }
  | { readonly type: "except"; readonly of: Target; readonly but: Target }
  | { readonly type: "union"; readonly of: readonly Target[] };

/** A target could not be parsed. The message says what was expected. */
export class TargetError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "TargetError";
  }
}

/** A numbered server, client or application, one of the trial's own clients, or the external client. */
const NODE_NAME = /^([a-z]([a-z0-9-]*[a-z])?\d+|admin|final|operator|outside)$/;
/** The clients that create the topics and do the final reads. They are not under test. */
export const OF_THE_TRIAL: readonly string[] = ["admin", "final"];
/** The clients of the workload. */
const CLIENT_NAME = /^(([pcts]|zkc)\d+|outside)$/;

/** Parses a target expression. Throws TargetError. */
export function parseTarget(text: string): Target {
  const parts = splitTopLevel(text);
  if (parts.some((part) => part === "")) {
    throw new TargetError(
      text.trim() === ""
        ? "an empty target: name a node, a role or a group"
        : `an empty entry in "${text}"`,
    );
  }
  const targets = parts.map(parseOne);
  return targets.length === 1 ? (targets[0] as Target) : { type: "union", of: targets };
}

/** Splits at commas that are not within parentheses. */
function splitTopLevel(text: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let begin = 0;
  for (let i = 0; i < text.length; i++) {
    if (text[i] === "(") depth++;
    else if (text[i] === ")") depth--;
    else if (text[i] === "," && depth === 0) {
      parts.push(text.slice(begin, i).trim());
      begin = i + 1;
    }
    if (depth < 0) throw new TargetError(`a ")" without "(" in "${text}"`);
  }
  if (depth > 0) throw new TargetError(`a "(" without ")" in "${text}"`);
  parts.push(text.slice(begin).trim());
  return parts;
}

function parseOne(text: string): Target {
  const open = text.indexOf("(");
  if (open < 0) return parseWord(text);
  if (!text.endsWith(")")) throw new TargetError(`something follows the ")" in "${text}"`);
  const name = text.slice(0, open).trim();
  return parseCall(name, text.slice(open + 1, -1).trim());
}

function parseWord(text: string): Target {
  if (text === "any") return { type: "some", count: 1, of: { type: "word", word: "servers" } };
  if ((WORDS as readonly string[]).includes(text)) return { type: "word", word: text as Word };
  if (NODE_NAME.test(text)) return { type: "node", name: text };
  if ((PARTITION_ROLES as readonly string[]).includes(text)) {
    throw new TargetError(`"${text}" needs a partition, as in ${text}(orders-0)`);
  }
  if ((FUNCTIONS as readonly string[]).includes(text)) {
    throw new TargetError(`"${text}" needs an argument, as in ${exampleOf(text)}`);
  }
  throw new TargetError(`unknown target "${text}": expected a node name such as b1, zk1, p1 or c1, \
a role or a group.${suggestion(text, [...WORDS, ...PARTITION_ROLES, ...FUNCTIONS])}`);
}

function exampleOf(name: string): string {
  if (name === "some") return "some(2, brokers)";
  if (name === "rack" || name === "zone") return `${name}(a)`;
  if (name === "coordinator") return "coordinator(billing)";
  return name === "except" ? "except(brokers, controller)" : `${name}(brokers)`;
}

function parseCall(name: string, inner: string): Target {
  if ((PARTITION_ROLES as readonly string[]).includes(name)) {
    return { type: "role", role: name as PartitionRole, ...parsePartition(name, inner) };
  }
  if (inner === "" && (FUNCTIONS as readonly string[]).includes(name)) {
    throw new TargetError(`"${name}()" needs an argument, as in ${exampleOf(name)}`);
  }
  switch (name) {
    case "rack":
      return { type: "rack", rack: inner };
    case "zone":
      return { type: "zone", zone: inner };
    case "coordinator":
      return { type: "coordinator", group: inner };
    case "any":
      return { type: "some", count: 1, of: parseTarget(inner) };
    case "half":
    case "majority":
      return { type: name, of: parseTarget(inner) };
    case "some":
      return parseSome(inner);
    case "except": {
      const [of, ...but] = splitTopLevel(inner);
      if (of === undefined || but.length === 0) {
        throw new TargetError(
          `except(${inner}) needs the nodes to leave out, as in ${exampleOf(name)}`,
        );
      }
      return { type: "except", of: parseTarget(of), but: parseTarget(but.join(",")) };
    }
    default:
      if (NODE_NAME.test(name) || (WORDS as readonly string[]).includes(name)) {
        throw new TargetError(`impossible target "${name}(${inner})": "${name}" takes no argument`);
      }
      throw new TargetError(
        `unknown role "${name}".${suggestion(name, [...PARTITION_ROLES, ...FUNCTIONS])} See: trial explain target`,
      );
  }
}

function parseSome(inner: string): Target {
  const [first, ...rest] = splitTopLevel(inner);
  const count = Number(first);
  if (!/^\d+$/.test(first ?? "") || count < 1 || rest.length === 0) {
    throw new TargetError(`some(${inner}): expected a number from 1 and a group, as in \
${exampleOf("some")}`);
  }
  return { type: "some", count, of: parseTarget(rest.join(",")) };
}

function parsePartition(role: string, text: string): { topic: string; partition: number } {
  const match = /^([A-Za-z0-9._-]+)-(\d+)$/.exec(text);
  if (match === null) {
    throw new TargetError(
      `${role}(${text}): expected a partition <topic>-<number>, as in ${role}(orders-0)`,
    );
  }
  return { topic: match[1] as string, partition: Number(match[2]) };
}

/** The node names that a target mentions. */
export function namesIn(target: Target): readonly string[] {
  return leavesOf(target).flatMap((leaf) => (leaf.type === "node" ? leaf.name : []));
}

/** The parts of a target that contain no other target. */
export function leavesOf(target: Target): readonly Target[] {
  switch (target.type) {
    case "some":
    case "half":
    case "majority":
      return leavesOf(target.of);
    case "except":
      return [...leavesOf(target.of), ...leavesOf(target.but)];
    case "union":
      return target.of.flatMap(leavesOf);
    default:
      return [target];
  }
}

/** The groups of machines that make up a cluster. */
export const SERVERS: readonly string[] = ["broker", "zookeeper", "controller"];

/**
 * The nodes that a target currently matches, without duplicates. Empty if no node has the role.
 * `onTooFew` is told if a part of the target matches fewer nodes than it asks for.
 */
export function resolveTarget(
  target: Target,
  world: World,
  roles: Roles,
  random: RandomStream,
  onTooFew?: (reason: string) => void,
): SimNode[] {
  switch (target.type) {
    case "node":
      return present(roles.node(target.name));
    case "word":
      return resolveWord(target.word, world, roles);
    case "role":
      return resolveRole(target, roles);
    case "rack":
      return world.nodes.filter((node) => node.rack === target.rack);
    case "zone":
      return world.nodes.filter(({ id }) => world.network.zones?.of(id) === target.zone);
    case "coordinator":
      return present(roles.coordinator(target.group));
    case "some": {
      const nodes = resolveTarget(target.of, world, roles, random, onTooFew);
      if (nodes.length > 0 && nodes.length < target.count)
        onTooFew?.(`it asks for ${target.count} nodes, but found only ${namesOf(nodes)}`);
      return pick(nodes, target.count, random);
    }
    case "half": {
      const nodes = resolveTarget(target.of, world, roles, random, onTooFew);
      return pick(nodes, Math.floor(nodes.length / 2), random);
    }
    case "majority": {
      const nodes = resolveTarget(target.of, world, roles, random, onTooFew);
      return pick(nodes, Math.floor(nodes.length / 2) + 1, random);
    }
    case "except": {
      const but = resolveTarget(target.but, world, roles, random);
      return resolveTarget(target.of, world, roles, random, onTooFew).filter(
        (node) => !but.includes(node),
      );
    }
    default: {
      const nodes = new Set<SimNode>();
      for (const [i, part] of target.of.entries()) {
        const matched = resolveTarget(part, world, roles, random, onTooFew);
        if (matched.length === 0) onTooFew?.(`entry ${i + 1} of its list matched no node`);
        for (const node of matched) nodes.add(node);
      }
      return [...nodes];
    }
  }
}

/** Picks `count` nodes and sorts them by ID. Consumes no randomness if there is no choice. */
function pick(nodes: SimNode[], count: number, random: RandomStream): SimNode[] {
  if (count >= nodes.length) return nodes;
  return random.sample(nodes, count).sort((a, b) => a.id - b.id);
}

function present(node: SimNode | null): SimNode[] {
  return node === null ? [] : [node];
}

function resolveWord(word: Word, world: World, roles: Roles): SimNode[] {
  switch (word) {
    case "controller":
      return present(roles.controller());
    case "controllers":
      return world.nodesOf("controller");
    case "controller-leader":
      return present(roles.controllerLeader());
    case "zk-leader":
      return present(roles.zooKeeperLeader());
    case "zk-followers":
      return world.nodesOf("zookeeper").filter((node) => node !== roles.zooKeeperLeader());
    case "brokers":
      return world.nodesOf("broker");
    case "zookeeper":
      return world.nodesOf("zookeeper");
    case "clients":
      return world.nodes.filter(
        ({ group, name }) =>
          group === "application" || (group === "client" && CLIENT_NAME.test(name)),
      );
    case "servers":
      return world.nodes.filter(({ group }) => SERVERS.includes(group));
    case "none":
      return [];
    default:
      return world.nodes.filter(({ name }) => !OF_THE_TRIAL.includes(name));
  }
}

function resolveRole(target: Extract<Target, { type: "role" }>, roles: Roles): SimNode[] {
  const { role, topic, partition } = target;
  const leader = roles.leader(topic, partition);
  switch (role) {
    case "leader":
      return present(leader);
    case "isr":
      return roles.isr(topic, partition);
    case "replicas":
      return roles.replicas(topic, partition);
    case "followers":
      return roles.replicas(topic, partition).filter((node) => node !== leader);
    default:
      return roles.isr(topic, partition).filter((node) => node !== leader);
  }
}

/** A target of exactly these nodes. */
export function namesOf(nodes: readonly SimNode[]): string {
  return nodes.length === 0 ? "none" : nodes.map((node) => node.name).join(", ");
}
