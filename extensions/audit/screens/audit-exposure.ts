/** Describes the exposed topics, and whether the trials bear that out. */

import { groupBy } from "../../../src/util/group-by.ts";
import { plural } from "../../../src/util/numbers.ts";
import { listed } from "../../settings-files/text/listed.ts";
import { impactOf } from "../impact.ts";
import type { Exposure, Failures } from "../state/exposure.ts";
import type { Impacts } from "../trials.ts";
import { LABELS } from "./audit-amounts.ts";

export interface ExposureReport extends Exposure {
  readonly text: string;
}

export function exposureReport(exposure: Exposure): ExposureReport {
  const { kind, name, offline, belowMinIsr, underReplicated, stoppedBy, lostWith, isUncertain } =
    exposure;
  const now = (partitions: readonly number[], state: string): string | false =>
    partitions.length > 0 &&
    `${kind === "group" ? "its offsets are" : counted("partition", partitions)} ${state} now`;
  const stops = formatFailures(stoppedBy);
  const loses = formatFailures(lostWith);
  const records = kind === "group" ? "offsets" : "records";
  const parts = [
    now(offline, "offline"),
    now(belowMinIsr, "below min ISR"),
    now(underReplicated, "under-replicated"),
    ...(stops === loses
      ? [stops && `stops and can lose ${records} without ${stops}`]
      : [stops && `stops without ${stops}`, loses && `can lose ${records} without ${loses}`]),
  ];
  const doubt = isUncertain ? " (depends on unknown values)" : "";
  return {
    ...exposure,
    text: `${kind === "group" ? "group " : ""}${name}: ${parts.filter(Boolean).join("; ")}${doubt}`,
  };
}

function counted(noun: string, names: readonly number[]): string {
  return `${noun}${names.length > 1 ? "s" : ""} ${listed(names)}`;
}

function formatFailures({ brokers, racks }: Failures): string {
  const anyOf = (noun: string, names: readonly (string | number)[]): string[] =>
    names.length > 0
      ? [`${noun} ${listed(names).replace(/ and (?=\d+ more$)|, (?=\S+$)/, " or ")}`]
      : [];
  if (brokers.includes(null)) return "one of its brokers";
  return [
    ...anyOf(
      "broker",
      brokers.flatMap((id) => id ?? []),
    ),
    ...anyOf("rack", racks),
  ].join(", or ");
}

/** Compares the outages that arithmetic predicts with those in the trials. No trial showed the `unconfirmed` ones. */
export function confirmationOf(impacts: Impacts): {
  summary: string;
  warnings: string[];
  unconfirmed: string[];
} {
  const compared = [...impacts].flatMap(([{ title }, { runs }]) =>
    [...groupBy(runs, ({ attack }) => attack)].flatMap(([{ prediction, target }, own]) => {
      if (prediction === undefined) return [];
      const { measure, lasts } = prediction;
      const outage = `${LABELS[measure]} until the repair`;
      const difference = lasts
        ? `arithmetic predicts ${outage}, but no trial showed that`
        : `a trial had ${outage}, which arithmetic does not predict`;
      return {
        lasts,
        agrees: impactOf(own).untilRepair.includes(measure) === lasts,
        text: `${title} (${target}): ${difference}`,
      };
    }),
  );
  const warnings = compared.flatMap(({ agrees, text }) => (agrees ? [] : text));
  return {
    summary: `the trials agree with ${compared.length - warnings.length} of ${plural(compared.length, "prediction")}`,
    warnings,
    unconfirmed: compared.flatMap(({ agrees, lasts, text }) => (lasts && !agrees ? text : [])),
  };
}
