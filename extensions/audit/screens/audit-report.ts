/** An audit's result as plain data, for the terminal, the HTML page and `--json`. */

import { isDuration, MEASURE_NAMES, type Measure } from "../../../src/advice/measures.ts";
import type { ToolVersion } from "../../../src/analysis/replay/failure-file.ts";
import { formatCoverage } from "../../../src/analysis/summary/format-coverage.ts";
import { joined } from "../../../src/analysis/summary/format-outcome.ts";
import { CoverageSum } from "../../../src/campaign/results/coverage-sum.ts";
import { type Decision, NO_LOSS_TO_BUGS } from "../../../src/trial/gate/decide.ts";
import { briefly } from "../../../src/trial/phrases.ts";
import type { Status } from "../../../src/trial/status.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { plural } from "../../../src/util/numbers.ts";
import type { Audit, Tested } from "../audit.ts";
import { statusOf } from "../decision.ts";
import { type Impact, impactOf, isHarmless, provesNothing, worstFirst } from "../impact.ts";
import { type Incident, whyImpossible } from "../incidents.ts";
import { type Advice, adviceOf, formatSettings } from "./audit-advice.ts";
import { costsOf, differenceLines, effectsOf, formatAmount, LABELS } from "./audit-amounts.ts";
import { causesOf } from "./audit-causes.ts";
import { confirmationOf } from "./audit-exposure.ts";
import { type Conditions, type FileOf, type Result, resultFor } from "./audit-result.ts";
import type { SystemReport } from "./audit-system.ts";

export interface AuditReport
  extends Omit<AuditFindings, "status">,
    Pick<Decision, "status" | "exitCode" | "untested"> {
  /** The worst status of any incident, whatever the conditions are. */
  readonly incidentStatus: Status;
  /** How the conditions of `--fail-on` were met. */
  readonly demandsNotMet: readonly string[];
}

/** What the incidents showed. */
export interface AuditFindings extends SystemReport {
  readonly tool: ToolVersion;
  readonly files: readonly string[];
  readonly seeds: string;
  readonly status: Status;
  readonly headline: string;
  /** The measures that the table shows. */
  readonly columns: readonly { readonly measure: Measure; readonly label: string }[];
  readonly incidents: readonly IncidentReport[];
  readonly advice: Advice;
}

export interface IncidentReport {
  readonly name: string;
  readonly title: string;
  readonly description: string;
  /** Null if the incident cannot happen to this system. */
  readonly result: Result | null;
  /** True if its row in the table says all that there is to say. */
  readonly isHarmless: boolean;
  /** What it did to each kind of target, with the worst first. */
  readonly targets: readonly { readonly target: string; readonly effect: string }[];
  /** Why the worst trial went as it did. */
  readonly causes: readonly string[];
  /** The recommendation and the trade-offs, if they improve this incident. */
  readonly remedies: readonly RemedyReport[];
  /** The settings that were run and did not help. */
  readonly tried: readonly string[];
}

export interface RemedyReport extends Result {
  readonly settings: string;
  readonly isRecommended: boolean;
  /** The measures that got better or worse in this incident. */
  readonly effect: string;
  /** What gets worse in any incident. */
  readonly price: readonly string[];
}

const DAMAGE: readonly Measure[] = ["lost", "unreadable", "skipped", "duplicated", "outOfOrder"];

/** The other measures get a column only if they occurred. */
const ALWAYS: readonly Measure[] = ["lost", "duplicated", "noWrites", "noReads"];

export function auditReport(
  about: Pick<AuditFindings, "tool" | "files" | "seeds"> & SystemReport,
  audit: Audit,
  fileOf: FileOf,
  commands: readonly string[] = [],
  conditions?: Conditions,
): AuditFindings {
  const confirmation = confirmationOf(audit.impacts);
  const ifUnsafe = unsafeLines(audit);
  const impacts = [...audit.impacts.values()];
  const shown = MEASURE_NAMES.filter(
    (name) => ALWAYS.includes(name) || impacts.some((one) => one[name] > 0),
  );
  const trials = impacts.flatMap(({ runs }) => runs.map(({ trial }) => trial));
  const coverage = new CoverageSum();
  for (const trial of trials) if (trial.coverage !== null) coverage.add(trial.coverage);
  const resultOf = (impact: Impact): Result => resultFor(impact, shown, fileOf, conditions);
  return {
    ...about,
    status: statusOf(audit.impacts),
    headline: qualifierOf(audit, ifUnsafe) + headlineOf(audit),
    warnings: [
      ...new Set([
        ...confirmation.warnings,
        ...about.warnings,
        ...trials.flatMap(({ warnings }) => warnings),
      ]),
    ],
    rows: [
      ...about.rows,
      ...(audit.ifUnsafe
        ? [{ label: "If unsafe", lines: ifUnsafe.length > 0 ? ifUnsafe : [SAME_IF_UNSAFE] }]
        : []),
      { label: "Confirmed", lines: [confirmation.summary] },
      { label: "Checked", lines: [formatCoverage(coverage.coverage())] },
    ],
    columns: shown.map((measure) => ({ measure, label: LABELS[measure] })),
    incidents: audit.incidents.map((incident) => incidentReport(incident, audit, resultOf)),
    advice: adviceOf(audit, commands),
  };
}

const SAME_IF_UNSAFE = "the unsafe reading adds no damage and no lasting outage";

/** Lists the harms that only the unsafe reading has. Their amounts would be guesses, so they are left out. */
function unsafeLines({ impacts, ifUnsafe }: Audit): string[] {
  const harmsOf = (impact: Impact | undefined): string[] =>
    impact === undefined
      ? []
      : [
          ...(provesNothing(impact.status) ? [`the trial is ${impact.status}`] : []),
          ...DAMAGE.filter((name) => impact[name] > 0).map((name) => `records are ${LABELS[name]}`),
          ...impact.untilRepair.map((name) => `${LABELS[name]} until the repair`),
        ];
  const added = [...(ifUnsafe ?? [])].flatMap(([incident, impact]) =>
    harmsOf(impact)
      .filter((harm) => !harmsOf(impacts.get(incident)).includes(harm))
      .map((harm) => ({ harm, title: incident.title, isLoss: impact.lost > 0 })),
  );
  const byHarm = groupBy(
    added.sort((a, b) => Number(b.isLoss) - Number(a.isLoss)),
    ({ harm }) => harm,
  );
  return [...byHarm].map(([harm, own]) => `${harm} (${own.map(({ title }) => title).join(", ")})`);
}

function qualifierOf({ system: { guesses } }: Audit, ifUnsafe: readonly string[]): string {
  if (ifUnsafe.length > 0) return "if the unknown values are safe, ";
  return guesses.some(({ readings }) => readings === undefined)
    ? "as far as it could be read, "
    : "";
}

/** Puts the decision in front of what the incidents showed. */
export function withDecision(findings: AuditFindings, decision: Decision): AuditReport {
  const { status, exitCode, failed, untested } = decision;
  const reasons = untested.map(({ reason }) => reason);
  const isUndecided = status === "inconclusive" && reasons.length > 0;
  const ofBugs = failed.filter(({ name }) => name === NO_LOSS_TO_BUGS).map(({ reason }) => reason);
  const remedies = [...new Set(untested.map(({ remedy }) => remedy))];
  const rows = [
    {
      label: "Bug's loss",
      lines:
        ofBugs.length === 0 ? [] : [`${ofBugs.join("; ")}. To accept that, add --allow-known-bugs`],
    },
    { label: "Untested", lines: reasons.slice(Number(isUndecided)) },
    { label: "To test it", lines: remedies },
    { label: "Found", lines: isUndecided ? [findings.headline] : [] },
  ];
  return {
    ...findings,
    status,
    exitCode,
    untested,
    demandsNotMet: failed.filter(({ kind }) => kind === "condition").map(({ reason }) => reason),
    incidentStatus: findings.status,
    headline: isUndecided ? (reasons[0] as string) : findings.headline,
    rows: [...rows.filter(({ lines }) => lines.length > 0), ...findings.rows],
  };
}

function incidentReport(
  incident: Incident,
  audit: Audit,
  resultOf: (impact: Impact) => Result,
): IncidentReport {
  const { name, title } = incident;
  const impact = audit.impacts.get(incident);
  if (impact === undefined) {
    return {
      name,
      title,
      description: whyImpossible(incident, audit.system),
      result: null,
      isHarmless: false,
      targets: [],
      causes: [],
      remedies: [],
      tried: [],
    };
  }
  const remedyOf = (tested: Tested): RemedyReport[] => {
    const { gains, costs } = effectsOf(tested, incident);
    const after = tested.after.get(incident);
    if (gains === "" || after === undefined) return [];
    const remedy = {
      ...resultOf(after),
      settings: formatSettings(tested.edits),
      isRecommended: tested === audit.recommended,
      effect: costs === "" ? gains : `${gains}, but ${costs}`,
      price: differenceLines(costsOf(tested), tested),
    };
    return [remedy];
  };
  return {
    name,
    title,
    description: impact.worst.attack.description,
    result: resultOf(impact),
    isHarmless: isHarmless(impact),
    targets: targetsOf(impact),
    causes: causesOf(impact.worst),
    remedies: [audit.recommended ?? [], audit.tradeOffs].flat().flatMap(remedyOf),
    tried: audit.rejected.map(({ edits }) => formatSettings(edits)),
  };
}

function targetsOf({ runs }: Impact): IncidentReport["targets"] {
  return [...groupBy(worstFirst(runs), ({ attack }) => attack.target)].map(([target, own]) => {
    const impact = impactOf(own);
    const harms = MEASURE_NAMES.filter(
      (name) => impact[name] > 0 || impact.untilRepair.includes(name),
    );
    const effects = harms.map((name) => {
      const amount = formatAmount(name, impact);
      if (impact.untilRepair.includes(name)) return `${LABELS[name]} until the repair`;
      const full = impact.ifProlonged[name];
      const more = full === undefined ? "" : ` (${briefly(full)} if the fault lasts longer)`;
      return isDuration(name)
        ? `${LABELS[name]} for ${amount}${more}`
        : `${amount} ${LABELS[name]}`;
    });
    const unharmed = impact.status === "inconclusive" ? "not known" : "no harm";
    return { target, effect: effects.join(", ") || unharmed };
  });
}

/** Has each kind of harm that the table has. */
function headlineOf({ impacts }: Audit): string {
  const ran = [...impacts].map(([{ title }, impact]) => ({ title, impact }));
  const where = (test: (impact: Impact) => boolean, phrase: string, isBrief = false) => {
    const titles = ran.filter(({ impact }) => test(impact)).map(({ title }) => title);
    if (titles.length === 0) return "";
    if (isBrief) return `${phrase} in ${plural(titles.length, "incident")}`;
    const which = titles.length > 2 ? "" : ` (${titles.join(", ")})`;
    return `${phrase} in ${titles.length} of ${plural(ran.length, "incident")}${which}`;
  };
  const failed = [
    where(({ status }) => status === "violated", "a guarantee was violated"),
    where(({ status }) => status === "inconclusive", "nothing could be proven"),
    where(({ status }) => status === "known-bug", "a known bug was hit"),
  ];
  const fates = [
    ...(ran.some(({ impact }) => impact.lost > 0) ? ["lost"] : []),
    ...(ran.some(({ impact }) => impact.lost === 0 && impact.unreadable > 0) ? ["unreadable"] : []),
  ];
  const loss = where(
    ({ lost, unreadable }) => lost + unreadable > 0,
    `acknowledged records were ${fates.join(" or ")}`,
  );
  const hasLoss = loss !== "";
  const damage = (["skipped", "duplicated", "outOfOrder", "reprocessed"] as const)
    .filter((name) => ran.some(({ impact }) => impact[name] > 0))
    .map((name, i) => {
      const phrase = i === 0 ? `records were ${LABELS[name]}` : LABELS[name];
      return where((impact) => impact[name] > 0, phrase, hasLoss || i > 0);
    });
  const isChecked = failed[0] === "" && failed[1] === "";
  const outage = (name: "noWrites" | "noReads", noun: string): string => {
    const [slowest] = ran.toSorted((a, b) => b.impact[name] - a.impact[name]);
    const time = slowest?.impact[name] ?? 0;
    return (
      where(
        ({ untilRepair }) => untilRepair.includes(name),
        `${noun} stopped until the repair`,
        name === "noReads",
      ) || (time === 0 ? "" : `no ${noun} for up to ${briefly(time)} (${slowest?.title})`)
    );
  };
  return joined([
    ...failed,
    loss,
    damage.join(", "),
    !hasLoss && isChecked
      ? `no acknowledged record was lost in ${plural(ran.length, "incident")}`
      : "",
    where(({ failedSends }) => failedSends > 0, "sends failed", true),
    outage("noWrites", "writes"),
    outage("noReads", "reads"),
  ]);
}
