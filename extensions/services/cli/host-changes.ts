/** Names what differs between the host that recorded a failure and the one that replays it. */

import { basename } from "node:path";
import type { FailureFile } from "../../../src/analysis/replay/failure-file.ts";
import type { Output } from "../../../src/cli/output.ts";
import type { ReplayPart } from "../../../src/cli/replay/replay-parts.ts";
import { referencesIn } from "../../../src/scenario/applications/secret-references.ts";
import { commandFolder } from "../../../src/scenario/facts.ts";
import { field } from "../../../src/ui/report/terminal/fields.ts";
import { isHostPart } from "../../runtime/host-parts.ts";
import { changedDependencies } from "../native/dependencies.ts";

type Run = Pick<FailureFile, "scenario" | "fingerprint" | "dependencies">;

const NAMES_SHOWN = 5;

/** Prints the row `Changed` below a replay. */
export function hostChangesPart(file: FailureFile, { say }: Output): ReplayPart {
  return {
    report(result) {
      const changed = hostChanges(file, result);
      if (changed !== null) say([field("Changed", changed)]);
      return {};
    },
  };
}

/** Returns a phrase, or null if nothing that the file records has changed. */
export function hostChanges(recorded: Run, replayed: Run): string | null {
  const differs = replayed.fingerprint !== recorded.fingerprint;
  const folder = commandFolder(recorded.scenario) ?? ".";
  const changed = [
    ...changedParts(recorded, replayed),
    ...changedDependencies(recorded.dependencies ?? {}, folder, differs),
  ];
  if (changed.length === 0) {
    const sources = new Set(
      referencesIn(recorded.scenario).map(({ file }) =>
        file === null ? "the shell" : basename(file),
      ),
    );
    if (!differs || sources.size === 0) return null;
    return `unknown: the values from ${[...sources].join(" and ")} are not recorded, so compare them yourself`;
  }
  const more = changed.length > NAMES_SHOWN ? ` and ${changed.length - NAMES_SHOWN} more` : "";
  return `since the recording: ${changed.slice(0, NAMES_SHOWN).join(", ")}${more}`;
}

function changedParts(
  { dependencies: before = {} }: Run,
  { dependencies: now = {} }: Run,
): string[] {
  // Files of earlier releases record none.
  if (!Object.keys(before).some(isHostPart)) return [];
  const parts = Object.keys({ ...before, ...now }).filter(isHostPart);
  return parts.flatMap((part) => {
    if (before[part] === now[part]) return [];
    if (part in before && part in now) return `${part} (was ${before[part]}, now ${now[part]})`;
    // A jar has its version in its name. Any other part may just not have been reached.
    return part.startsWith("the library ")
      ? `${part} (${part in now ? "new" : "no longer used"})`
      : [];
  });
}
