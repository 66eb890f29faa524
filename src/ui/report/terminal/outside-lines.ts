/** What was found that Kafka does not promise against: by waiver, or each kind of finding with its reason. */
import { isUnder } from "../../../checks/waivers/table.ts";
import { formatTime } from "../../../sim/index.ts";
import type { OutsideFinding, TrialResult } from "../../../trial/result.ts";
import { detail, field } from "./fields.ts";
import { grouped, type Paint } from "./text.ts";

export function outsideLines(result: TrialResult, colours: Paint, verbose: boolean): string[] {
  const { outside, scenario } = result;
  const lines: string[] = [];
  if (outside.length > 0) {
    lines.push("", `${colours.yellow("OUTSIDE")}  what Kafka does not promise here`);
    if (verbose) {
      for (const same of alike(outside)) lines.push(...outsideFindings(same, result));
    } else lines.push(...waiverLines(result, colours));
  }
  const missing = scenario.expect.outside.filter(
    (code) => !outside.some((finding) => isUnder(finding, code)),
  );
  if (missing.length > 0) {
    lines.push(
      "",
      field(
        "note",
        `${missing.join(", ")} was expected outside the guarantee and did not show under this seed`,
      ),
    );
  }
  return lines;
}

/**
 * One fact shows in many ways: a waiver has all checks that saw it, and the first reason. Beside a
 * violation the reasons would only be in the way.
 */
function waiverLines(result: TrialResult, colours: Paint): string[] {
  const { outside } = result;
  return [...new Set(outside.map(nameOf))].flatMap((name) => {
    const own = outside.filter((finding) => nameOf(finding) === name);
    const head = `  ${colours.bold(name)}`;
    const checks = [...new Set(own.map(({ check }) => check))].map((check) => {
      const same = own.filter((finding) => finding.check === check);
      const count = countOf(same, result);
      return count > 1 ? `${check}\u00a0(${grouped(count)})` : check;
    });
    if (result.violations.length > 0) return [head, field("", checks.join(", "))];
    const [first] = own as [OutsideFinding, ...OutsideFinding[]];
    const because = own.length > 1 ? "; the first because" : " because";
    return [head, field("", `${checks.join(", ")}${because} ${first.because}`)];
  });
}

/** `unclean-election (C-8)` */
function nameOf({ waiver, clause }: OutsideFinding): string {
  return `${waiver} (${clause})`;
}

/** Findings of one check under one waiver in one partition, which are told by the first of them. */
function alike(outside: readonly OutsideFinding[]): OutsideFinding[][] {
  const groups = new Map<string, OutsideFinding[]>();
  for (const finding of outside) {
    const { check, waiver, topic, partition } = finding;
    const key = `${check} ${waiver} ${topic}-${partition}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [finding]);
    else group.push(finding);
  }
  return [...groups.values()];
}

function outsideFindings(same: readonly OutsideFinding[], result: TrialResult): string[] {
  const [first] = same as readonly [OutsideFinding];
  const { check, at, observed, because } = first;
  const count = countOf(same, result);
  const number = count > 1 ? `  (${grouped(count)} findings)` : "";
  return [
    `  ${check} at ${formatTime(at)}${number}`,
    detail("outside", nameOf(first)),
    detail("observed", observed),
    detail("because", because),
  ];
}

/**
 * Of many findings the first are kept: how many there are is known of the check as a whole only. 1 if
 * these are not all of their check.
 */
function countOf(same: readonly OutsideFinding[], result: TrialResult): number {
  const check = same[0]?.check ?? "";
  const all = [...result.outside, ...result.violations].filter((one) => one.check === check);
  return all.length === same.length ? (result.findings[check] ?? 1) : 1;
}
