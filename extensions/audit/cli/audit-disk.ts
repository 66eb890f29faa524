/** Gives an audit the user's files, and the files below a folder. */
import { readdirSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { placeOfFile } from "../../../src/campaign/library.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { diskAt } from "../../settings-files/cli/disk.ts";
import type { NamedText } from "../../settings-files/contents.ts";
import type { AuditDisk } from "../reading/files.ts";

/** Hidden folders, dependencies, build output and the scenarios of earlier audits. */
const NOT_SEARCHED = /^(\..*|node_modules|vendor|venv|target|build|dist|store)$/;
const FILES_MAX = 50_000;

/** `live` is the snapshot of a running cluster, which is read as if it were on the disk. */
export function auditDiskAt(cwd: string, live?: NamedText): AuditDisk {
  const disk = diskAt(cwd);
  return {
    ...disk,
    read: (file) => (file === live?.file ? live.text : disk.read(file)),
    filesIn(path) {
      const root = placeOfFile(path, cwd);
      if (statSync(root, { throwIfNoEntry: false })?.isDirectory() !== true) return null;
      const files: string[] = [];
      const folders = ["."];
      for (const folder of folders) {
        for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
          const own = posix.join(folder, entry.name);
          const isSearched = !NOT_SEARCHED.test(entry.name) && !/(^|\/)src\/test$/.test(own);
          if (entry.isDirectory() && isSearched) folders.push(own);
          else if (entry.isFile() || entry.isSymbolicLink()) files.push(posix.join(path, own));
        }
        if (files.length > FILES_MAX) {
          throw new UsageError(`${path}: has more than ${FILES_MAX} files. Name a smaller folder`);
        }
      }
      return files.sort();
    },
  };
}
