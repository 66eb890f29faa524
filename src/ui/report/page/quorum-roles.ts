/** Derives the roles of KRaft controllers over time. */
import { controllerId } from "../../../observe/state/roles.ts";
import type { RecordedFact, RecordedNode } from "../recording/format.ts";

interface Lane {
  readonly id: number;
  readonly name: string;
  readonly group: string;
  readonly role: readonly unknown[];
}

/**
 * Returns the rows for the quorum's nodes. A controller that shares a broker's process gets its own
 * row.
 */
export function keeperLanes<N extends Lane>(
  recorded: readonly RecordedNode[],
  nodes: readonly N[],
): N[] {
  return recorded.flatMap(({ group, also }, id) => {
    const node = nodes[id] as N;
    if (also !== undefined) return [{ ...node, ...also, role: [] }];
    return group === "zookeeper" || group === "controller" ? [node] : [];
  });
}

interface Lanes<N extends Lane> {
  readonly nodes: readonly N[];
  /** Starts a role and ends the previous one. */
  readonly begin: (node: N, at: number, tone: string, label: string) => void;
  readonly finish: (node: N, at: number) => void;
  /** Returns the node's current role, or an empty string. */
  readonly labelOf: (node: N) => string;
}

export class QuorumRoles<N extends Lane> {
  readonly #lanes: Lanes<N>;
  /** Only tracked in a dynamic quorum. */
  #voters: readonly number[] = [];

  constructor(lanes: Lanes<N>) {
    this.#lanes = lanes;
  }

  roleChanged(fact: RecordedFact[2], id: number, at: number): void {
    const { nodes, begin, finish } = this.#lanes;
    const node = nodes.find((one) => one.id === id);
    if (node === undefined) return;
    const word = fact["role"] as string;
    if (word === "unattached") finish(node, at);
    else if (word === "leader") begin(node, at, "leading", `leads epoch ${fact["epoch"]}`);
    else if (word === "resigned") begin(node, at, "elected", word);
    else if (word !== "follower") begin(node, at, "looking", word);
    else begin(node, at, "following", fact["isObserver"] === true ? "observer" : word);
  }

  votersChanged(fact: RecordedFact[2], at: number): void {
    const { nodes, begin, labelOf } = this.#lanes;
    const before = this.#voters;
    const voters = fact["voters"] as readonly number[];
    this.#voters = voters;
    for (const node of nodes) {
      if (node.group !== "controller") continue;
      const id = controllerId(Number(node.name.slice(3)));
      const now = voters.includes(id) ? "follower" : "observer";
      // A node can keep its ID in the voter set but lose its vote, if its disk was replaced.
      const isSame = voters.includes(id) === before.includes(id) || labelOf(node) === now;
      if (!isSame && ["follower", "observer"].includes(labelOf(node))) {
        begin(node, at, "following", now);
      }
    }
  }
}
