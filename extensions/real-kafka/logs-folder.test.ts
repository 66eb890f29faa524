import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { checkLogsFolder } from "./logs-folder.ts";

it("accepts the logs of an earlier run, but not the user's own folder for a server", () => {
  const logs = mkdtempSync(join(tmpdir(), "logs-"));
  onTestFinished(() => rmSync(logs, { recursive: true }));
  mkdirSync(join(logs, "b1", "disk"), { recursive: true });
  writeFileSync(join(logs, "notes.txt"), "mine");
  expect(() => checkLogsFolder(logs)).not.toThrow();
  mkdirSync(join(logs, "zk1"));
  writeFileSync(join(logs, "zk1", "zoo.cfg"), "mine");
  expect(() => checkLogsFolder(logs)).toThrow("zk1 in it does not hold a server's files");
});
