/** Words the findings about existing data. */

import type { TrialFinding } from "../../trial/failure/findings.ts";
import { formatSize } from "../../util/format-size.ts";
import { listed } from "./format-outcome.ts";

/** For example `1.5 GB of existing data in orders-0`. */
export function formatExistingParts(parts: readonly TrialFinding[]): string {
  const losses = parts.flatMap(({ existing }) => existing ?? []);
  const bytes = losses.reduce((sum, loss) => sum + loss.bytes, 0);
  const names = new Set(losses.map(({ topic, partition }) => `${topic}-${partition}`));
  return `${formatSize(bytes)} of existing data in ${listed([...names], "partitions")}`;
}
