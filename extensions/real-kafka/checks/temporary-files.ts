/** A broker that loads a log must remove or rename the temporary files that its last process left there. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";

const TEMPORARY = /\.(deleted|cleaned|swap)$/;

/** Recovery and the cleaner reuse names, and the file system reuses inodes. */
function identityOf(path: string): string | undefined {
  const file = statSync(path, { bigint: true, throwIfNoEntry: false });
  return file && `${file.ino} ${file.ctimeNs}`;
}

/** Lists the temporary files now. The result names one of them that a log's folder still has. */
export function temporaryFilesIn(
  directories: readonly string[],
): (folder: string) => string | undefined {
  const files = directories.filter(existsSync).flatMap((directory) =>
    readdirSync(directory, { recursive: true, encoding: "utf8" })
      .filter((name) => TEMPORARY.test(name))
      .sort()
      .map((name) => ({
        path: join(directory, name),
        identity: identityOf(join(directory, name)),
      })),
  );
  return (folder) => {
    const left = files.find(
      ({ path, identity }) => dirname(path) === folder && identityOf(path) === identity,
    );
    return left && basename(left.path);
  };
}
