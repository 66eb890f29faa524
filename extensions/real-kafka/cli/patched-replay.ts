/** Shows what the `--patch` of `trial replay` changes. */

import type { FailureFile } from "../../../src/analysis/replay/failure-file.ts";
import type { Output } from "../../../src/cli/output.ts";
import type { ReplayPart } from "../../../src/cli/replay/replay-parts.ts";
import { trialOfFile } from "../../../src/cli/request/named-trial.ts";
import { fixable } from "../../../src/cli/request/real-option.ts";
import { compareWithUnpatched, withoutPatch } from "../first-difference/patch-difference.ts";
import { Trace } from "../first-difference/trace.ts";
import { comparisonLines } from "../screens/first-difference-lines.ts";

/** Traces the patched run, and afterward prints how a run without the patch differs from it. */
export function patchedReplay(file: FailureFile, { io, say, verbose }: Output): ReplayPart {
  const trace = new Trace();
  return {
    watching: (trial) => trace.recording(trial),
    async report(result) {
      const unpatched = await trialOfFile(withoutPatch(file), io);
      const comparison = fixable(() => compareWithUnpatched(result, trace, unpatched));
      say(comparisonLines(comparison, file.fingerprint, verbose));
      return comparison;
    },
  };
}
