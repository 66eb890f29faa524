import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CellQueue } from "../../src/campaign/overlaps/cell-queue.ts";
import { gridOf } from "../../src/scenario/overlaps/grid.ts";
import { siteOf } from "../../src/scenario/overlaps/site.ts";
import { temporaryFolder } from "../runtime/temporary-folder.ts";
import { OperationMethods } from "./operation-methods.ts";

const RUNS = { clean: ["clean", "swap"], recover: ["swap"], roll: ["roll"], fetch: [], flush: [] };
const cells = gridOf(siteOf([], null)).cells.filter(({ operation }) => operation.name in RUNS);
const folder = temporaryFolder();
const opened = () => new OperationMethods(folder.path, cells);

beforeAll(async () => {
  for (const cell of opened().missing) {
    const { name } = cell.operation;
    const methods = RUNS[name].map((method) => `kafka.Log.${method}()V`);
    await opened().save(cell, { isReached: name !== "flush", methods });
  }
});
afterAll(() => folder.remove());

function orderFor(changed) {
  const methods = changed.map((name) => ({ class: "kafka.Log", name, descriptor: "()V" }));
  const queue = new CellQueue(cells);
  queue.expect(opened().forecasts({ methods }));
  return cells.map(() => {
    const seed = queue.take();
    const probes = RUNS[seed.split(".")[0]].filter((name) => changed.includes(name));
    queue.learn({ seed, executed: { probes } });
    return seed;
  });
}

test.each([
  [["swap", "clean"], "clean recover flush clean"],
  [["roll"], "roll flush roll roll"],
  [["unused"], "flush"],
])("a patch of %j starts with %s, and still runs every cell", (changed, start) => {
  const order = orderFor(changed);
  expect(order.map((seed) => seed.split(".")[0]).join(" ")).toMatch(new RegExp(`^${start}`));
  expect(new Set(order).size).toBe(cells.length);
});

test("only a damaged entry has to be learned again", () => {
  expect(opened().missing).toEqual([]);
  writeFileSync(join(folder.path, cells[0].name, "methods.json.gz"), "");
  expect(opened().missing).toEqual([cells[0]]);
});
