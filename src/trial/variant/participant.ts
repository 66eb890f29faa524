/** Judges a trial with a user's variant: which findings count, and which waivers stand. */

import { isCheck } from "../../checks/catalogue.ts";
import type { Finding } from "../../checks/finding.ts";
import type { Outside } from "../../checks/waivers/outside.ts";
import type { Findings, OptionsOf } from "../options.ts";
import type { Contribution, Participant, Review, WaivedFinding } from "../participant.ts";
import { formatStuckState } from "../phrases.ts";
import type { TrialResult } from "../result.ts";
import {
  attributeAt,
  attributeStuckClient,
  attributeViolation,
  attributeWaived,
  type Twins,
} from "./attribution.ts";
import { byGuarantee, GUARANTEES, harmsClients, isGivenUp, PROTOCOL_RULES } from "./promises.ts";
import {
  type Attribution,
  BUG_IN_DOUBT,
  NEVER_DIFFERED,
  NOT_COMPARED,
  type VariantReport,
} from "./report.ts";
import type { RunningVariant } from "./running-variant.ts";
import { type RunAlone, twinsOf } from "./twins.ts";

const CHANGED_PROTOCOL = "it checks Kafka's protocol, which your variant changes";

/** A review can attribute a violation, overrule a waiver or report a stuck client, but finds nothing else. */
export function mayBeViolatedOnReview(check: string, { violations, outside }: Findings): boolean {
  if (isCheck(check, "EverybodyGoesOn")) return true;
  return [...violations, ...outside].some((finding) => finding.check === check);
}

export class VariantParticipant implements Participant {
  readonly running: RunningVariant;
  hasElectedDiverged = false;
  readonly #options: OptionsOf<never>;
  readonly #runAlone: RunAlone;
  readonly #brokenRules = new Set<string>();
  /** The first waived finding of each check and partition, since the variant first differed. */
  readonly #contested = new Map<string, WaivedFinding>();
  readonly #attributions: Attribution[] = [];
  #isBugInDoubt = false;

  constructor(running: RunningVariant, options: OptionsOf<never>, runAlone: RunAlone) {
    this.running = running;
    this.#options = options;
    this.#runAlone = runAlone;
  }

  /** Returns false for a finding that only shows that the protocol is not Kafka's. */
  admit(finding: Finding, waiver: Outside | null): boolean {
    const { check } = finding;
    if (!this.running.hasDiffered) {
      if (waiver === null && !this.#isAttributed(check)) {
        const evidence = `It is not the cause: ${check} failed before it had differed from Kafka`;
        this.#attributions.push({ check, cause: "kafka", evidence });
      }
      return true;
    }
    if (!harmsClients(finding)) {
      if (waiver === null && PROTOCOL_RULES.has(check)) this.#brokenRules.add(check);
      // This one explains why nothing was written.
      return waiver?.waiver === "misconfigured";
    }
    if (waiver === null) return true;
    const key = `${check} ${finding.topic}-${finding.partition}`;
    if (!isGivenUp(check, waiver.waiver) && !this.#contested.has(key))
      this.#contested.set(key, { finding, waiver });
    return true;
  }

  contribution(): Contribution {
    const { hasDiffered, decisions, located } = this.running;
    for (const decision of decisions) decision.repeatEarlyCalls();
    return {
      notes: this.#isBugInDoubt ? [BUG_IN_DOUBT] : [],
      coverage: new Map(
        hasDiffered ? [...PROTOCOL_RULES].map((check) => [check, CHANGED_PROTOCOL]) : [],
      ),
      doubt: hasDiffered || this.#options.allowUnchanged ? null : NEVER_DIFFERED,
      doubtUntilReview: this.#contested.size > 0 ? NOT_COMPARED : null,
      setup: { variant: located.file?.path ?? located.variant.name },
      activity: { variantReport: this.#report() },
    };
  }

  review(result: TrialResult): Review | null {
    const [first] = this.running.departures;
    const [violation] = result.violations;
    const isHarmed =
      violation !== undefined || this.#contested.size > 0 || result.outcome.stuck !== undefined;
    if (first === undefined || !isHarmed) return null;
    const from = Math.max(first.at, result.phases[0]?.to ?? 0);
    const twins = twinsOf(this.#options, result, from, this.#runAlone);
    if (violation !== undefined && !this.#isAttributed(violation.check))
      this.#attributions.push(
        attributeAt(violation, twins, (runs) => attributeViolation(violation.check, runs)),
      );
    const overruled: WaivedFinding[] = [];
    let doubt: string | null = null;
    for (const waived of this.#contested.values()) {
      const { check } = waived.finding;
      if (result.violations.some((finding) => finding.check === check)) continue;
      if (this.#isSymptom(waived, result)) continue;
      const attribution = attributeAt(waived.finding, twins, (runs) =>
        attributeWaived(check, waived.waiver.waiver, runs),
      );
      if (!this.#attributions.some(({ evidence }) => evidence === attribution.evidence))
        this.#attributions.push(attribution);
      if (attribution.cause === "variant") overruled.push(waived);
      if (attribution.cause !== "unknown" || !GUARANTEES.includes(check)) continue;
      // Kafka's bugs are rare races, and their waivers have seen the race in this very trial.
      if (waived.waiver.bug === undefined) doubt = NOT_COMPARED;
      else this.#isBugInDoubt = true;
    }
    const violated = [...result.violations, ...overruled.map(({ finding }) => finding)];
    const violations = violated.length === 0 ? this.#stuckClients(result, twins) : [];
    violated.push(...violations);
    const rank = ({ check, cause }: Attribution): number =>
      violated.some((finding) => finding.check === check) ? 0 : cause === "unknown" ? 1 : 2;
    const blame = ({ cause }: Attribution): number => (cause === "variant" ? 0 : 1);
    this.#attributions.sort(
      (a, b) => rank(a) - rank(b) || byGuarantee(a, b) || blame(a) - blame(b),
    );
    if (violations.length > 0) return { violations, doubt: null };
    return result.why === NOT_COMPARED ? { overruled, doubt } : { overruled };
  }

  /** True for a lesser finding next to a violation, or to a guarantee that failed under the same waiver. */
  #isSymptom({ finding, waiver }: WaivedFinding, { violations }: TrialResult): boolean {
    if (GUARANTEES.includes(finding.check)) return false;
    if (violations.length > 0) return true;
    return [...this.#contested.values()].some(
      (other) => GUARANTEES.includes(other.finding.check) && other.waiver.waiver === waiver.waiver,
    );
  }

  #stuckClients({ outcome: { stuck = [] }, phases }: TrialResult, twins: Twins): Finding[] {
    const attribution = stuck.length === 0 ? null : attributeStuckClient(twins);
    if (attribution === null) return [];
    this.#attributions.unshift(attribution);
    return stuck.map((client) => ({
      check: "EverybodyGoesOn",
      at: phases.at(-1)?.to ?? 0,
      description: "Every client can continue after all faults have ended",
      observed: formatStuckState(client),
    }));
  }

  #isAttributed(check: string): boolean {
    return this.#attributions.some((attribution) => attribution.check === check);
  }

  #report(): VariantReport {
    const { located, decisions, assumptions } = this.running;
    return {
      name: located.variant.name,
      ...(located.file && { digest: located.file.digest }),
      decisions: decisions.map(({ decision, calls, differed }) => ({ decision, calls, differed })),
      assumptions: [...assumptions],
      brokenRules: [...this.#brokenRules],
      attributions: [...this.#attributions],
      ...(this.hasElectedDiverged && { electedDiverged: true }),
    };
  }
}
