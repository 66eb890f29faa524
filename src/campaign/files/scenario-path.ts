/** Finds a place for a scenario that spares the files which users may have edited. */
import { existsSync, readFileSync } from "node:fs";
import { orElse } from "../../util/or-else.ts";

/** Returns `path`, or the first free one of `NAME.2.yaml`, `NAME.3.yaml` and so on. */
export function scenarioPath(path: string, isTaken: (path: string) => boolean): string {
  let free = path;
  for (let i = 2; isTaken(free); i++) free = `${path.replace(/\.yaml$/, "")}.${i}.yaml`;
  return free;
}

export function hasOtherText(path: string, text: string | null): boolean {
  return existsSync(path) && orElse(() => readFileSync(path, "utf8") !== text, true);
}
