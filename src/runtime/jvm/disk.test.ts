import { linkSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { temporaryFolder } from "../temporary-folder.ts";
import { INODES, JvmDisk } from "./disk.ts";

it("restores a file that was rewritten without a sync", () => {
  const { path, remove } = temporaryFolder("disk");
  onTestFinished(remove);
  for (const name of ["disk", INODES]) mkdirSync(join(path, name));
  const disk = new JvmDisk(join(path, "disk"));
  const file = join(path, "disk/checkpoint");
  writeFileSync(file, "offset=99");
  const { ino, size } = statSync(file);
  linkSync(file, join(path, INODES, String(ino)));
  disk.synced(ino, size);
  writeFileSync(file, "offset=100");
  disk.losePower();
  expect(readFileSync(file, "utf8")).toBe("offset=99");
});
