import { basename, dirname, resolve } from "node:path";
import { expect, it } from "vitest";
import { logFoldersOf } from "./log-folders.ts";

it("puts every log directory directly on the node's disk, under its own name", () => {
  const paths = logFoldersOf("logs, /mnt/a/kafka,/mnt/b/kafka/,../up,..,/").map((one) =>
    resolve("/disk", one),
  );
  expect(new Set(paths.map(dirname))).toEqual(new Set(["/disk"]));
  expect(new Set(paths).size).toBe(6);
  expect(basename(paths[0])).toBe("logs");
});
