/** Keeps a real node's log directories on its simulated disk, whatever paths `log.dirs` has. */

/** Returns a single name, so that `/mnt/a/kafka` and `/mnt/b/kafka` stay apart and neither is the host's. */
export function logFolderOf(directory: string): string {
  return directory
    .trim()
    .replace(/(?<=.)\/+$/, "")
    .replace(/^\.|[/\\]/g, "_");
}

export function logFoldersOf(logDirs: string): string[] {
  return logDirs.split(",").map(logFolderOf);
}
