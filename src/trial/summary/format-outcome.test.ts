import { expect, test } from "vitest";
import { formatCauses } from "./format-outcome.ts";

function cause(from, to, node, chain) {
  const root = { kind: "down", nodes: [node], description: `${node} was down` };
  return { from, to, error: null, root, reason: `${root.description}. ${chain}` };
}

test("each root is told once, with its longest wait", () => {
  const causes = [
    cause(1e6, 2e6, "b1", "p1 waited for b1"),
    cause(2e6, 5e6, "b1", "p1 waited for b2"),
    cause(5e6, 7e6, "b3", "p1 waited for b3"),
  ];
  expect(formatCauses(causes)).toBe(
    "b1 was down. p1 waited for b2. The cause changed around 5.000s: b3 was down. p1 waited for b3",
  );
});
