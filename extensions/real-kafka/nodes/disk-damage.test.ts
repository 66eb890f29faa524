import { expect, test } from "vitest";
import { type Observation, World } from "../../../src/sim/index.ts";
import { DiskDamage } from "./disk-damage.ts";

function cluster() {
  const world = new World({ seed: "1" });
  const add = (name: string) => world.addNode({ name, group: "broker", factory: () => ({}) });
  const [b1, b2] = [add("b1"), add("b2")];
  const observe = (one: Observation & Record<string, unknown>) => world.observe(one, b1.id);
  return { b1, b2, observe, damage: new DiskDamage(world) };
}

test("a power loss explains gaps in the partitions that lost records, but no corruption", () => {
  const { b1, observe, damage } = cluster();
  const paths = ["data/orders-0/0.log", "data/orders-1/leader-epoch-checkpoint"];
  observe({ kind: "NodePoweredOff", losses: paths.map((path) => ({ path })) });
  expect([damage.hasLostData("orders-0"), damage.hasLostData("orders-1")]).toEqual([true, false]);
  expect(damage.mayBeCorrupt(b1)).toBe(false);
});

test.each(["bit-rot", "disk-full", "io-error"])("%s explains corruption on that node", (kind) => {
  const { b1, b2, observe, damage } = cluster();
  observe({ kind: "FaultStarted", fault: { kind }, targets: ["b1"] });
  expect([damage.mayBeCorrupt(b1), damage.mayBeCorrupt(b2)]).toEqual([true, false]);
});
