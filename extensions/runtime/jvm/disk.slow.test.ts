import {
  appendFileSync,
  linkSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { World } from "../../../src/sim/index.ts";
import { temporaryFolder } from "../temporary-folder.ts";
import { INODES, JvmDisk, type PowerLossSettings } from "./disk.ts";

/** A disk with one file that has been synced. `losePower` returns what is left of it. */
function syncedFile(text: string) {
  const { path, remove } = temporaryFolder("disk");
  onTestFinished(remove);
  mkdirSync(join(path, "disk"));
  const disk = new JvmDisk(join(path, "disk"), { overwrites: true });
  const file = join(path, "disk/state");
  writeFileSync(file, text);
  const { ino, size } = statSync(file);
  linkSync(file, join(path, INODES, String(ino)));
  disk.synced(ino, size);
  const random = new World({ seed: "1" }).random.stream("disk");
  const losePower = (unsynced: PowerLossSettings["unsynced"], tearing = false) => {
    disk.losePower(random, { unsynced, tearing, tearPerMille: 1000 });
    return readFileSync(file, "utf8");
  };
  return { file, losePower };
}

it("restores a file that was rewritten without a sync", () => {
  const { file, losePower } = syncedFile("offset=99");
  writeFileSync(file, "offset=100");
  expect(losePower("lost")).toBe("offset=99");
});

it("leaves part of an unsynced append only if the write is torn", () => {
  const { file, losePower } = syncedFile("first;");
  appendFileSync(file, "second;");
  expect(losePower("lost")).toBe("first;");
  appendFileSync(file, "second;");
  expect(losePower("lost", true)).toBe("first;s");
});

it("does not lose what survived an earlier power loss", () => {
  const { file, losePower } = syncedFile("first;");
  appendFileSync(file, "second;");
  expect(losePower("kept")).toBe("first;second;");
  expect(losePower("lost")).toBe("first;second;");
});

it("a power loss does not follow links to the host's files", () => {
  const { path, remove } = temporaryFolder("disk");
  onTestFinished(remove);
  for (const name of ["disk", "host"]) mkdirSync(join(path, name));
  const disk = new JvmDisk(join(path, "disk"));
  writeFileSync(join(path, "host/file"), "precious");
  symlinkSync(join(path, "host"), join(path, "disk/folder"));
  symlinkSync(join(path, "host/file"), join(path, "disk/file"));
  const random = new World({ seed: "1" }).random.stream("disk");
  disk.losePower(random, { unsynced: "lost", tearing: false, tearPerMille: 0 });
  expect(readFileSync(join(path, "host/file"), "utf8")).toBe("precious");
});
