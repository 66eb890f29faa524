/** `writeOutput` writes every file that users keep, because it spares files of other kinds. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

const cwd = join(import.meta.dirname, "..");
const WRITES =
  "\\b((write|append|copy)FileSync|(cp|rename|symlink|link|truncate|write)Sync|createWriteStream)\\(|fs/promises";

/** These write only caches, the record of trusted files, temporary folders, the disks of simulated machines, or standard streams. */
const SCRATCH = [
  "src/api/blocked-worker.ts",
  "src/campaign/code/trust-record.ts",
  "src/campaign/files/tsx.ts",
  "extensions/runtime/*",
  ...["install/*", "nodes/*", "operation-methods.ts", "stories/client-jvms.ts"].map(
    (path) => `extensions/real-kafka/${path}`,
  ),
  ...["clients", "databases", "jvm", "native", "node"].map(
    (name) => `extensions/services/${name}/*`,
  ),
];

it("only output-file.ts writes the files that users keep", () => {
  const skipped = ["*.test.ts", "*/testing/*", ...SCRATCH].map((path) => `:!${path}`);
  const paths = ["src/*.ts", "extensions/*.ts", "entries/*.ts", ...skipped];
  const files = execFileSync("git", ["grep", "-lP", WRITES, "--", ...paths], { cwd });
  expect(String(files).trim().split("\n")).toEqual([
    // It adds lines to a server's log in a temporary folder.
    "extensions/real-kafka/cluster.ts",
    // It copies that folder for `--logs`.
    "extensions/real-kafka/logs-folder.ts",
    // It links `store/latest`, or copies a folder there.
    "src/campaign/files/latest.ts",
    "src/campaign/files/output-file.ts",
  ]);
});
