import { expect, it } from "vitest";
import { keeperLanes, QuorumRoles } from "./quorum-roles.ts";

interface Lane {
  readonly id: number;
  readonly name: string;
  readonly group: string;
  readonly role: string[];
}

const lane = (id: number, name: string, group: string): Lane => ({ id, name, group, role: [] });

it("a combined controller gets its own row, which shows if it is a voter", () => {
  const also = { name: "ctl1", group: "controller" };
  const nodes = [lane(0, "b1", "broker"), lane(1, "ctl2", "controller"), lane(2, "b2", "broker")];
  const recorded = nodes.map(({ name, group }, i) => ({ name, group, ...(i > 0 ? {} : { also }) }));
  const keepers = keeperLanes(recorded, nodes);
  const roles = new QuorumRoles<Lane>({
    nodes: keepers,
    begin: (node, _at, _tone, label) => void node.role.push(label),
    finish: () => {},
    labelOf: (node) => node.role.at(-1) ?? "",
  });
  const changed = (id: number, role: string) =>
    roles.roleChanged({ kind: "QuorumRoleChanged", role, epoch: 1, isObserver: id === 1 }, id, 0);
  changed(0, "leader");
  changed(1, "follower");
  roles.votersChanged({ kind: "QuorumVotersChanged", voters: [3001, 3002] }, 1);
  expect(keepers.map(({ name, role }) => [name, role])).toEqual([
    ["ctl1", ["leads epoch 1"]],
    ["ctl2", ["observer", "follower"]],
  ]);
  expect(nodes[0]?.role).toEqual([]);
});
