/** Tests the graph against the definition: two nodes share a component if each can reach the other. */

import fc from "fast-check";
import { expect, it } from "vitest";
import { Digraph } from "./graph.ts";

const NODES = 8;

const edges = fc.array(fc.tuple(fc.nat(NODES - 1), fc.nat(NODES - 1)), { maxLength: 16 });

function graphOf(pairs: readonly (readonly [number, number])[]): Digraph {
  const graph = new Digraph(NODES);
  pairs.forEach(([from, to], label) => {
    graph.link(from, to, label);
  });
  return graph;
}

/** A naive transitive closure, which is fast enough for eight nodes. */
function reachable(pairs: readonly (readonly [number, number])[]): boolean[][] {
  const reach = Array.from({ length: NODES }, () => new Array<boolean>(NODES).fill(false));
  for (let round = 0; round < NODES; round++) {
    for (const [from, to] of pairs) {
      reach[from]![to] = true;
      for (let start = 0; start < NODES; start++) if (reach[start]![from]) reach[start]![to] = true;
    }
  }
  return reach;
}

it("components are the sets of nodes that reach each other", () => {
  fc.assert(
    fc.property(edges, (pairs) => {
      const reach = reachable(pairs);
      const expected: number[][] = [];
      for (let node = 0; node < NODES; node++) {
        const peers = reach.flatMap((row, peer) =>
          peer === node || (reach[node]![peer] && row[node]) ? [peer] : [],
        );
        if (peers.length > 1 && peers[0] === node) expected.push(peers);
      }
      expect(graphOf(pairs).cyclicComponents()).toEqual(expected);
    }),
    { numRuns: 1000 },
  );
});

it("a path connects its endpoints using only edges in the component", () => {
  fc.assert(
    fc.property(edges, (pairs) => {
      const graph = graphOf(pairs);
      for (const nodes of graph.cyclicComponents()) {
        const component = new Set(nodes);
        for (const from of nodes) {
          const path = graph.shortestPath(component, from, nodes[0]!);
          expect(path[0]!.from).toBe(from);
          expect(path[path.length - 1]!.to).toBe(nodes[0]);
          for (const [place, edge] of path.entries()) {
            expect(pairs[edge.label]).toEqual([edge.from, edge.to]);
            expect(component.has(edge.to)).toBe(true);
            if (place > 0) expect(edge.from).toBe(path[place - 1]!.to);
          }
          expect(path.length).toBeLessThanOrEqual(nodes.length);
        }
      }
    }),
    { numRuns: 1000 },
  );
});

it("a node's source is the first listed one that reaches it, and its path starts there", () => {
  const sources = fc.uniqueArray(fc.nat(NODES - 1));
  fc.assert(
    fc.property(edges, sources, (pairs, order) => {
      const reach = reachable(pairs);
      const found = graphOf(pairs).firstSources(order, (label) => 1 << (label % 2));
      for (let node = 0; node < NODES; node++) {
        const source = order.find((each) => each === node || reach[each]![node]) ?? -1;
        expect(found.of[node]).toBe(source);
        const path = found.path(node);
        expect([source, ...path.map(({ to }) => to)].at(-1)).toBe(source < 0 ? -1 : node);
        path.forEach(({ from }, step) => {
          expect(from).toBe(step === 0 ? source : path[step - 1]!.to);
        });
        const marks = path.reduce((all, { label }) => all | (1 << (label % 2)), 0);
        expect(found.marks[node]).toBe(marks);
      }
    }),
    { numRuns: 500 },
  );
});
