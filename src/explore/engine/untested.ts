/** Turns the doubts of a search into untested requirements, each with the change that would remove it. */
import { type Needed, type UntestedRequirement, untested } from "../../scenario/requirement.ts";
import { distinctBy } from "../../util/group-by.ts";
import { doubtText, listPhrase } from "./answer-text.ts";
import type { Doubt, Stop } from "./doubts.ts";

/** The remedies besides a lower bound. */
const STOP_REMEDIES: { readonly [Cause in Stop["cause"]]: readonly string[] } = {
  interrupt: ["let the search finish"],
  budget: ["raise --budget"],
  memory: [],
  silence: [],
};

const KINDS: { readonly [Kind in Doubt["kind"]]?: Needed["kind"] } = {
  "never-differed": "check",
  "needs-all-acks": "check",
  "needs-usual-reads": "check",
  "uncalled-decisions": "check",
  mistake: "check",
  "undecided-outage": "condition",
  "real-bug": "condition",
  "idle-trials": "condition",
  "untested-condition": "condition",
  "no-lost-disks": "fault",
  "missed-input": "fault",
  "unfinished-cover": "fault",
  "brokers-differ": "setting",
  "unknown-values": "setting",
  "larger-quorum": "setting",
  "client-library": "setting",
  "unrun-fields": "setting",
};

export function untestedOf(doubts: readonly Doubt[]): UntestedRequirement[] {
  const all = doubts.map((doubt) =>
    untested(
      { kind: KINDS[doubt.kind] ?? "bound", name: doubt.kind },
      { reason: doubtText(doubt), remedy: remedyOf(doubt) },
    ),
  );
  return distinctBy(all, ({ reason }) => reason);
}

function remedyOfBug(name: string): string {
  return `See trial explain ${name}. To accept that bug, pass --allow-known-bugs`;
}

function remedyOf(doubt: Doubt): string {
  switch (doubt.kind) {
    case "stopped": {
      const { cause, stuckIn, finishedFaults } = doubt.stop;
      if (stuckIn !== undefined) return `Make your ${stuckIn} return`;
      const lower =
        finishedFaults === undefined || doubt.requiredFaults === null
          ? "lower --faults"
          : `pass --faults ${finishedFaults}, which every search has finished`;
      return [...STOP_REMEDIES[cause], lower]
        .join(", or ")
        .replace(/^./, (first) => first.toUpperCase());
    }
    case "needs-other-timeouts":
      return "Use Kafka's defaults for these timeouts";
    case "unconfirmed":
    case "disagreement":
      return "Test this with trial campaign, which runs only the full model";
    case "never-differed":
      return `Raise --faults, or test your ${listPhrase(doubt.decisions) || "variant"} with trial campaign instead`;
    case "needs-all-acks":
      return "To search for a loss, use --fail-on loss";
    case "needs-usual-reads":
      return "Remove readLimit from the variant";
    case "undecided-outage":
      return doubt.timer === null
        ? "Give the scenario fewer partitions or clients"
        : `Lower ${doubt.timer} to 30 minutes or less`;
    case "mistake":
      return `Correct ${doubt.file}, so that it also works with longer logs`;
    case "real-bug":
      return remedyOfBug(doubt.name);
    case "missed-input":
    case "untested-condition":
      return doubt.remedy;
    case "unfinished-cover":
      if (doubt.bug !== undefined) return remedyOfBug(doubt.bug);
      return `Correct what trial run reports for this scenario${doubt.fault === null ? "" : " with that fault"}`;
    case "no-finished-trial":
    case "idle-trials":
      return "Correct what trial run reports for this scenario";
    case "larger-quorum":
      return `Add --set ${doubt.field}=${doubt.size}`;
    case "uncalled-decisions":
      return "Add a topic to the scenario";
    case "brokers-differ":
      return `Give all brokers the same ${listPhrase(doubt.settings)}`;
    case "unknown-values":
      return doubt.settings.length === 0
        ? `Pass a copy of ${doubt.file} without that part`
        : `State ${listPhrase(doubt.settings)} in ${doubt.file}, or with --set`;
    case "nothing-acknowledged":
    case "writes-rejected":
    case "later-writes-unacknowledged":
    case "nothing-replicated":
      return "Correct the setting or the decision of your variant that blocks the writes";
    case "no-lost-disks":
      return "Remove --also wipe-disk";
    case "unrun-fields":
      return `Remove ${listPhrase(doubt.fields)} to search the cluster alone, or test the whole scenario with trial campaign`;
    case "client-library":
      return "Remove clients from the scenario, or test the library with trial campaign";
  }
}
