/** Counts a cluster's nodes from its groups of pods, containers or hosts. */
import type { Override } from "../../src/scenario/overrides.ts";
import {
  type Consequence,
  harmless,
  type SettingNote,
  warningNote,
} from "../../src/scenario/settings/read-settings.ts";
import type { Address } from "./hosts.ts";
import type { QuorumContact } from "./quorum-contact.ts";

/** Nodes with the same roles. */
export interface Pool {
  readonly name: string;
  readonly replicas: number;
  readonly roles: readonly string[];
  readonly from: string;
  readonly line: number;
  readonly id?: number;
  /** The IDs of all its nodes, if it has several and its file chooses them. */
  readonly ids?: readonly number[] | undefined;
  readonly rack?: string;
  /** Present if its files tell its machine. */
  readonly address?: Address | undefined;
  readonly isDown?: boolean;
  /** Only a running cluster reports this. */
  readonly minIsr?: number;
  /** Is the same for all nodes of one cluster. */
  readonly quorum?: string;
  /** Present if the node has a file of its own. */
  readonly contact?: QuorumContact | undefined;
}

export const POOLS_NOTE = "roles";

export function totalOf(pools: readonly { readonly replicas: number }[]): number {
  return pools.reduce((sum, { replicas }) => sum + replicas, 0);
}

/**
 * Combined nodes become the first brokers. Of two pools with the same name, the later one counts.
 * `voters` is the size of the quorum, if the settings list it.
 */
export function nodesOf(all: readonly Pool[], voters?: number) {
  const pools = [...new Map(all.map((pool) => [pool.name, pool])).values()];
  const inRole = (role: string) =>
    pools.filter((one) => one.replicas > 0 && one.roles.includes(role));
  const [controllers, brokers] = [inRole("controller"), inRole("broker")];
  const combined = controllers.filter((pool) => brokers.includes(pool));
  const isCombined = combined.length > 0 && combined.length === controllers.length;
  const quorum = voters ?? totalOf(controllers);
  const count = Math.max(totalOf(brokers), isCombined ? quorum : 0);
  const notes: SettingNote[] = [];
  const warn = (text: string, consequence?: Consequence) =>
    notes.push(warningNote(POOLS_NOTE, `${pools[0]?.from}: ${text}`, consequence));
  for (const { name, replicas } of all.filter((one) => !pools.includes(one))) {
    warn(`${name} is defined twice, and the definition with ${replicas} replicas is not applied`);
  }
  if (count > totalOf(brokers))
    warn(`the quorum has ${quorum} voters, so as many brokers run`, harmless("applied"));
  if (combined.length > 0 && !isCombined)
    warn("all controllers run apart from the brokers", { remedy: "Give all nodes the same roles" });
  const set = (field: string, [first]: readonly Pool[], value: unknown): Override[] => {
    if (first === undefined) return [];
    const { from, line } = first;
    return [{ key: `cluster.${field}`, value: String(value), from, line, name: field }];
  };
  const shape = [
    ...set("brokers", brokers, count),
    ...set("controllers", controllers, quorum),
    ...set("combined", controllers, isCombined),
  ];
  return { shape, notes };
}
