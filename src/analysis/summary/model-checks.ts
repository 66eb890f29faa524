/** Tells a failed rule about the model's own workings from a broken promise to clients. */

import { isCheck, OWED_OUTCOME } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { HARMS } from "../../trial/failure/harms.ts";
import { CHANGE_UNDONE, PROTOCOL_RULES } from "../../trial/variant/promises.ts";
import { outagePhrase } from "./format-outages.ts";
import { damagePhrases, joined, stuckPhrase } from "./format-outcome.ts";
import { flawPhrases, type SummaryInput } from "./headline.ts";

/** Says so if only internal rules of the unmodified model failed, and whether clients were harmed. */
export function formatModelCheck(result: SummaryInput): string {
  const { violations, variant, real, scenario, inputs } = result;
  if (violations.length === 0 || variant !== null || real !== undefined) return "";
  // A rule about clients may be about the user's own.
  const hasOwnClients = scenario.apps.length + inputs.length > 0 || scenario.clients !== undefined;
  const isAboutModel = (finding: PublicFinding): boolean =>
    isCheck(finding.check, "protocol-assertion") ||
    (isInternalRule(finding) && (!hasOwnClients || finding.brokers !== undefined));
  if (!violations.every(isAboutModel)) return "";
  return `only an internal rule failed, which is a check of our model of Kafka; ${harmOf(result)}`;
}

function isInternalRule({ check, detail, isCustom }: PublicFinding): boolean {
  if (isCustom || detail === CHANGE_UNDONE) return false;
  return PROTOCOL_RULES.has(check) && check !== OWED_OUTCOME.name;
}

function harmOf(result: SummaryInput): string {
  const { outcome, phases } = result;
  const isReadBack = phases.some(({ name }) => name === "final reads");
  const isUnfinished = !isReadBack || outcome.notCounted !== undefined;
  const harms = joined([
    damagePhrases(isUnfinished ? { ...outcome, unreadable: 0 } : outcome).join(", "),
    ...flawPhrases(result),
    stuckPhrase(outcome.stuck ?? []),
    HARMS["failed-send"].observe(result, 0) ?? "",
    outagePhrase(outcome.outages),
  ]);
  if (harms !== "") return `clients were harmed, for this or another reason: ${harms}`;
  return isUnfinished
    ? "the trial ended before it could tell whether a client was harmed"
    : "no client was harmed";
}
