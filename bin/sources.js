// Detects a build that is older than its sources. An installed package has no sources and is never
// stale.
import { readdirSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));
const TESTS = /\.test\.tsx?$|[/\\]testing[/\\]/;

function* sourceFiles() {
  try {
    for (const entry of readdirSync(join(root, "src"), { withFileTypes: true, recursive: true })) {
      const file = join(entry.parentPath, entry.name);
      if (entry.isFile() && !TESTS.test(file)) yield file;
    }
  } catch (error) {
    if (error.code !== "ENOENT") throw error;
  }
}

/** Returns the relative path of a source file that changed after `built` was written, or null. */
export function newerThan(built) {
  const { mtimeMs } = statSync(join(root, built));
  for (const file of sourceFiles()) {
    if (statSync(file).mtimeMs > mtimeMs) return relative(root, file);
  }
  return null;
}
