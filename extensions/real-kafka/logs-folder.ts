/** Keeps the servers' files for `--logs`, without replacing any of the user's own. */
import { cpSync, existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { asOutput, OutputError } from "../../src/campaign/files/output-place.ts";
import { isFolder } from "../../src/campaign/files/paths.ts";

/** Each server gets a folder with its name. */
const SERVER = /^(b|zk|ctl)\d+$/;

/** Throws OutputError if something other than a server's files has the name of a server. */
export function checkLogsFolder(logs: string): void {
  const names = isFolder(logs) ? readdirSync(logs) : [];
  const taken = names.find((name) => SERVER.test(name) && !existsSync(join(logs, name, "disk")));
  if (taken !== undefined)
    throw new OutputError(
      logs,
      `${taken} in it does not hold a server's files. Choose another folder`,
    );
}

/** Throws OutputError. */
export function copyLogs(from: string, logs: string, filter: (path: string) => boolean): void {
  asOutput(logs, () => cpSync(from, logs, { recursive: true, filter }));
}
