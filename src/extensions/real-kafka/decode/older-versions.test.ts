import { expect, test } from "vitest";
import type { Txn } from "../../../model/zookeeper/txn.ts";
import { World } from "../../../sim/index.ts";
import { completeClosedSessions } from "./older-versions.ts";

test("a session that ends without paths deletes the ephemeral znodes that it still owns", () => {
  const world = new World({ seed: "1" });
  completeClosedSessions(world.observers);
  const create = (path: string, ephemeralOwner: number): Txn => {
    return { type: "create", path, data: "", ephemeralOwner, parentCversion: 0 };
  };
  const close: Txn = { type: "closeSession", session: 7, paths: [] };
  const created = [create("/a", 7), create("/b", 7), create("/c", 8), create("/d", 0)];
  for (const [i, txn] of [...created, { type: "delete", path: "/b" }, close].entries()) {
    const applied = { kind: "ZkApplied", server: 1, index: i + 1, txn };
    world.observe(applied, -1);
  }
  expect(close.paths).toEqual(["/a"]);
});
