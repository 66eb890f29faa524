/** Shows programs the host's folders under names that are the same on every host. */

import { dirname, join, posix, relative, sep } from "node:path";
import { WORKING_FOLDER } from "./working-folder.ts";

export interface Mount {
  /** The path that programs see. */
  readonly shown: string;
  readonly real: string;
}

/** Mounts a working directory, and then the folders above it. */
export function mountsOfFolder(real: string, shown: string = WORKING_FOLDER): Mount[] {
  if (shown === "/") return [];
  return [{ shown, real }, ...mountsOfFolder(dirname(real), posix.dirname(shown))];
}

export function isAtOrBelow(path: string, folder: string, separator: string = sep): boolean {
  return path === folder || path.startsWith(folder + separator);
}

/** The first mount that contains the path applies. Any other path is the same on both sides. */
export function realPathOf(mounts: readonly Mount[], path: string): string {
  const mount = mounts.find(({ shown }) => isAtOrBelow(path, shown, "/"));
  return mount === undefined ? path : join(mount.real, path.slice(mount.shown.length));
}

/** The inverse of `realPathOf`. */
export function shownPathOf(mounts: readonly Mount[], path: string): string {
  const mount = mounts.find(({ real }) => isAtOrBelow(path, real));
  if (mount === undefined) return path;
  return posix.join(mount.shown, ...relative(mount.real, path).split(sep));
}
