/** Finds the database servers that are installed on this machine. */
import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import type { ServerKind } from "./server-kind.ts";

export interface InstalledServer {
  readonly executable: string;
  readonly version: string;
}

/** By executable and kind. Null if it is not a server of that kind, as with MariaDB's `mysqld`. */
const versions = new Map<string, string | null>();

/** True if `installed` is what the scenario asks for. A tag without a number, such as `latest`, fits any. */
export function isVersion(installed: string, wanted: string): boolean {
  const [digits] = /^\d+(\.\d+)*/.exec(wanted) ?? [];
  return digits === undefined || `${installed}.`.startsWith(`${digits}.`);
}

/** Prefers the wanted version, then the same major version, then the order of the PATH. */
export function findServer(kind: ServerKind, wanted: string): InstalledServer | null {
  const path = (process.env["PATH"] ?? "").split(delimiter).filter(Boolean);
  const candidates = [...path, ...(kind.folders?.() ?? [])]
    .flatMap((folder) => kind.executables.map((name) => join(folder, name)))
    .filter((file) => existsSync(file))
    // A link to the same name is followed to the server's other files. Any other name may select a mode.
    .map((file) => (basename(realpathSync(file)) === basename(file) ? realpathSync(file) : file));
  const found = [...new Set(candidates)].flatMap((executable) => {
    const version = versionOf(kind, executable);
    return version === null ? [] : [{ executable, version }];
  });
  const fitting = (prefix: string) => found.find(({ version }) => isVersion(version, prefix));
  return fitting(wanted) ?? fitting(wanted.replace(/\..*/, "")) ?? found[0] ?? null;
}

function versionOf(kind: ServerKind, executable: string): string | null {
  const key = `${kind.title} ${executable}`;
  if (!versions.has(key)) {
    const { stdout } = spawnSync(executable, ["--version"], { encoding: "utf8", env: {} });
    versions.set(key, kind.versionPattern.exec(stdout ?? "")?.[1] ?? null);
  }
  return versions.get(key) ?? null;
}
