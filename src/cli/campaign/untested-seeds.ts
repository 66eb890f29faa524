/** What a campaign as a whole has left untested: seeds, scenarios and stored failures that did not run. */
import { NO_LONGER_OCCURS } from "../../analysis/replay/earlier-model.ts";
import type { CampaignSummary } from "../../campaign/results/summary.ts";
import { type UntestedRequirement, untested } from "../../scenario/requirement.ts";

const SEEDS = { kind: "bound", name: "--seeds" } as const;

const STOPS = {
  running: { reason: "the campaign is still running", remedy: "Wait until it has ended" },
  interrupted: { reason: "the campaign was interrupted", remedy: "Continue it with --resume" },
  bail: { reason: "the campaign was stopped by --bail", remedy: "Remove --bail" },
};

const REBUILT = {
  reason: "the changed classes were rebuilt while the campaign ran",
  remedy: "Run the campaign again after the build has finished",
};

/** A campaign is complete when its seeds or its budget have run out. */
export function untestedSeeds({
  end,
  notRerun,
  reruns,
  wasRebuilt,
}: CampaignSummary): UntestedRequirement[] {
  const stop = end?.reason ?? "running";
  const withheld = notRerun.filter(({ isWithheld }) => isWithheld);
  return [
    ...(stop === "running" || stop === "interrupted" || stop === "bail"
      ? [untested(SEEDS, STOPS[stop])]
      : []),
    ...(wasRebuilt ? [untested(SEEDS, REBUILT)] : []),
    ...withheld.map(({ file, reason }) =>
      untested(
        { kind: "check", name: file },
        {
          reason: `${file}: ${reason}`,
          remedy: "Delete that file, or allow its code with --run-code",
        },
      ),
    ),
    ...reruns
      .filter(({ isUnrepeatable }) => isUnrepeatable)
      .map(({ file }) =>
        untested(
          { kind: "check", name: file },
          { reason: `${file}: ${NO_LONGER_OCCURS.reason}`, remedy: "Delete that file" },
        ),
      ),
  ];
}

/** For a whole campaign of named scenarios, as opposed to a shard or a tour. */
export function idleScenarios({ scenarios, trials }: CampaignSummary): UntestedRequirement[] {
  const idle = [...scenarios.values()].filter((scenario) => scenario.trials === 0 && trials > 0);
  return idle.map(({ name }) =>
    untested(
      { kind: "bound", name },
      { reason: `no trial of ${name} finished`, remedy: "Raise --budget" },
    ),
  );
}
