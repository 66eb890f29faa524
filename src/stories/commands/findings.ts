/** `findings` prints the invariants that have failed. Its expected output is how a story declares a loss. */
import type { Command } from "../session.ts";

/** Prints the findings since the last call, one sorted line for each combination of check and waiver. */
export const findings: Command = (session) => {
  const unseen = session.model("findings").findings.slice(session.findingsShown);
  session.findingsShown += unseen.length;
  const lines = unseen.map(({ check, waiver }) => {
    return `${check}: ${waiver === null ? "violated" : `waived (${waiver.waiver})`}`;
  });
  return lines.length === 0 ? ["no findings"] : [...new Set(lines)].sort();
};
