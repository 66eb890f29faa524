import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import { World } from "../../../src/sim/index.ts";
import { BrokerWatcher } from "./broker-watcher.ts";

test("a log is read from the online directory, although an offline one has a copy", () => {
  const disk = mkdtempSync(join(tmpdir(), "broker-"));
  onTestFinished(() => rmSync(disk, { recursive: true }));
  const folders = ["data1", "data2"].map((name) => join(disk, name));
  for (const folder of folders) mkdirSync(join(folder, "orders-0"), { recursive: true });
  const world = new World({ seed: "1" });
  const brokers = new BrokerWatcher(world, new ClusterView(world.observers), {}, "4.4.0");
  const watcher = brokers.watcher(1, { findFolders: () => folders });
  watcher.started({ node: 0 });
  watcher.reported({ kind: "offline", path: "/proc/self/cwd/data1" });
  expect(brokers.sourcesOf(1).folderOf("orders-0")).toBe(join(disk, "data2/orders-0"));
});
