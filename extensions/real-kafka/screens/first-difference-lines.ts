/** Describes where patched trials part from unpatched ones. */

import type {
  EventDifference,
  FieldDifference,
  PatchDifference,
} from "../../../src/campaign/results/patch-difference.ts";
import { errorName } from "../../../src/protocol/errors.ts";
import { formatTime, MILLISECOND } from "../../../src/sim/index.ts";
import { items } from "../../../src/ui/report/terminal/fields.ts";
import { plural } from "../../../src/ui/report/terminal/text.ts";
import type { DifferenceGroup } from "../first-difference/difference-groups.ts";
import type { PatchComparison } from "../first-difference/patch-difference.ts";

const MAX_FIELDS = 4;
const MAX_VALUE = 360;

/** `recorded` is the failure file's fingerprint. */
export function comparisonLines(
  { firstDifference, unpatched }: PatchComparison,
  recorded: string,
  verbose: boolean,
): string[] {
  const relation = unpatched?.fingerprint === recorded ? "identical to" : "differs from";
  return [
    ...items("Unpatched", unpatched ? [`${unpatched.status}, and ${relation} the recording`] : []),
    ...items("Difference", describe(firstDifference, verbose)),
  ];
}

export function differenceGroupLines(
  groups: readonly DifferenceGroup[],
  verbose: boolean,
): string[] {
  if (groups.length === 0) return [];
  const lines = groups.flatMap(({ trials, scenario, seed, difference }) =>
    items(plural(trials, "trial"), [
      ...describe(difference, verbose),
      `as in ${scenario}, seed ${seed}`,
    ]),
  );
  return ["", "First differences from the unpatched trials", ...lines];
}

function describe(difference: PatchDifference, verbose: boolean): string[] {
  switch (difference.kind) {
    case "none":
      return ["none: the patch changed no event"];
    case "internal":
      return ["none in any message or state, but the fingerprints differ"];
    case "unrelated":
      return [
        `unknown: the runs parted at ${formatTime(difference.at)}, before any changed method ran`,
      ];
    case "incomparable":
      return [`not compared, because ${difference.reason}`];
    default:
      return describeEvent(difference, verbose);
  }
}

function describeEvent(difference: EventDifference, verbose: boolean): string[] {
  const { kind, at, name, node, to, fields, unpatched, patched, shiftedAt } = difference;
  const event = to === undefined ? `${name} on ${node}` : `${name} from ${node} to ${to}`;
  const shown = verbose ? fields : fields.slice(0, MAX_FIELDS);
  const value = formatValue((patched ?? unpatched)?.value);
  const isCut = !verbose && value.length > MAX_VALUE;
  const predicate = {
    content: "has other content",
    added: "happens only with the patch",
    missing: "happens only without the patch",
    timing: `differs only in timing: it comes ${formatDelay((patched?.at ?? at) - (unpatched?.at ?? at))}`,
  }[kind];
  return [
    `first at ${formatTime(at)}: ${event} ${predicate}`,
    ...shown.map(formatField),
    ...(shown.length < fields.length ? ["and other fields (see --verbose)"] : []),
    isCut ? `${value.slice(0, MAX_VALUE)}... (see --verbose)` : value,
    ...(shiftedAt === undefined
      ? []
      : [`the timing has differed since ${formatTime(shiftedAt)}, which may be the only cause`]),
  ];
}

function formatDelay(micros: number): string {
  if (micros === 0) return "in another order";
  return `${Math.abs(micros) / MILLISECOND}ms ${micros > 0 ? "later" : "earlier"}`;
}

function formatField({ path, unpatched, patched }: FieldDifference): string {
  return `${path}: ${formatValue(patched, path)} instead of ${formatValue(unpatched, path)}`;
}

function formatValue(value: unknown, field = ""): string {
  if (typeof value === "number" && field.endsWith("errorCode")) return errorName(value);
  if (Array.isArray(value)) return `[${value.map((item) => formatValue(item)).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([key, item]) => `${key}: ${formatValue(item, key)}`);
  return `{${fields.join(", ")}}`;
}
