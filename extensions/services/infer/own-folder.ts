/** The folder in a project for what kafka-trial generates: the JSON Schema and Go binaries. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { writeOutput } from "../../../src/campaign/files/output-file.ts";
import { NEW_FILE } from "../../../src/campaign/files/output-kinds.ts";

export const OWN_FOLDER = ".trial";

/** Creates the folder, which Git ignores, and returns its path. */
export function ownFolder(root: string): string {
  const path = join(root, OWN_FOLDER);
  const ignored = join(path, ".gitignore");
  if (!existsSync(ignored)) writeOutput(ignored, "*\n", NEW_FILE);
  return path;
}
