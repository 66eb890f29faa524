/** Writes the reports of the trials that a campaign's page links to. */

import { basename } from "node:path";
import { REPORT } from "../../campaign/files/output-kinds.ts";
import { joinPath } from "../../campaign/files/paths.ts";
import { folderName } from "../../campaign/files/store.ts";
import type { CampaignScenario } from "../../campaign/planning/schedule.ts";
import type { CampaignSummary } from "../../campaign/results/summary.ts";
import { prepare } from "../../campaign/trial-request.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { expectedOfEach } from "../../trial/failure/requirements.ts";
import type { Question } from "../../trial/gate/question.ts";
import { campaignOutcome } from "../../ui/report/campaign-outcome.ts";
import { type CampaignTrial, unmetKinds } from "../../ui/report/files/campaign-trial.ts";
import { findTrial, worstFirst } from "../../ui/report/files/listed-trial.ts";
import { trialCommands } from "../../ui/report/terminal/commands.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import { failureReport, repeatedReport, sourceOf, type Viewed } from "./view-command.ts";

/** Each report reruns a trial. The page has commands for the rest. */
const REPORTS_MAX = 20;

export interface LinkedCampaign {
  readonly summary: CampaignSummary;
  readonly trials: readonly CampaignTrial[];
  readonly scenarios: readonly CampaignScenario[];
  readonly variant: string | null;
  readonly kafka: RealKafka | null;
  readonly question: Question;
}

/**
 * Writes the reports into a folder beside `page`, so that they can be moved with it. Returns the URL of each,
 * relative to `page`. Real Kafka is too slow to get any.
 */
export function writeLinkedReports(
  campaign: LinkedCampaign,
  page: string,
  io: Io,
): Map<CampaignTrial, string> {
  const links = new Map<CampaignTrial, string>();
  // Any other path may be a pipe or a device, next to which no folder belongs.
  const folder = page.replace(/\.html?$/, "-trials");
  const names = new Set<string>();
  for (const trial of campaign.kafka === null && folder !== page ? notableTrials(campaign) : []) {
    const html = linkedReport(trial, campaign, io);
    if (html === null) continue;
    const stem = `${encodeURIComponent(trial.scenario)}-${folderName(trial.seed, campaign.variant)}`;
    // A stored failure can have the seed of another trial.
    const name = `${stem}${names.has(stem) ? `.${links.size + 1}` : ""}.html`;
    names.add(stem);
    if (io.outputs.tryWrite(joinPath(folder, name), html, REPORT))
      links.set(trial, [basename(folder), name].map(encodeURIComponent).join("/"));
  }
  return links;
}

/** Every kind of failure, bug and loss comes before any kind repeats. */
function notableTrials({ summary, trials }: LinkedCampaign): CampaignTrial[] {
  const byFile = new Map(trials.map((trial) => [trial.file, trial]));
  const kinds = summary.failureKinds();
  const [firstFailures = [], ...otherFailures] = Array.from({ length: REPORTS_MAX }, (_, place) =>
    kinds.flatMap((kind) => kind.trials[place]?.file ?? []).map((file) => byFile.get(file)),
  );
  const { knownBugs, losses } = campaignOutcome(summary);
  const sorted = trials.toSorted(worstFirst);
  const worst = [...new Set(sorted.map(({ scenario }) => scenario))].map((name) =>
    sorted.find(({ scenario }) => scenario === name),
  );
  // After Ctrl-C, the user is waiting for the command to exit.
  const unlessInterrupted = <T>(list: T[]): T[] =>
    summary.end?.reason === "interrupted" ? [] : list;
  const all = new Set([
    ...firstFailures,
    ...unlessInterrupted(unmetKinds(trials)).map((kind) => kind.trials[0]),
    ...unlessInterrupted([...knownBugs, ...losses]).map((example) => findTrial(trials, example)),
    ...otherFailures.flat(),
    ...unlessInterrupted(worst),
    ...unlessInterrupted([...summary.sortedOutside("cause")]).map((example) =>
      findTrial(trials, example),
    ),
  ]);
  return [...all].flatMap((trial) => (trial?.fingerprint ? [trial] : [])).slice(0, REPORTS_MAX);
}

/** Returns null if the trial can no longer be repeated, as may happen after `--resume`. */
function linkedReport(trial: CampaignTrial, campaign: LinkedCampaign, io: Io): string | null {
  const { file, seed, fingerprint } = trial;
  const { scenarios, variant, question } = campaign;
  const scenario = scenarios.find(({ name }) => name === trial.scenario);
  if (scenario === undefined || fingerprint === null) return null;
  const viewed = ownTrial(scenario, seed, variant, io);
  if (file !== null) {
    const own = viewed && { own: { scenario: viewed.options.scenario.scenario, variant } };
    return failureReport(
      { file, fingerprint, allowKnownBugs: question.allowKnownBugs, ...own },
      io,
    );
  }
  if (viewed === null) return null;
  const { source, overrides = [] } = scenario;
  const commands = trialCommands(
    { scenario: source.argument, seed, variant, overrides, fingerprint, ...question },
    null,
  );
  return repeatedReport({ ...viewed, overrides, commands, ...question }, fingerprint);
}

/** Returns the trial that the campaign's scenario gives with this seed, or null if it gives none. */
function ownTrial(
  { source, overrides = [], notes = [] }: CampaignScenario,
  seed: string,
  variant: string | null,
  { extensions }: Io,
): Pick<Viewed, "options" | "source"> | null {
  // A campaign that is only summarized from its journal has no scenario text.
  if (!source.text) return null;
  try {
    const { file, trialFor } = prepare({ source, overrides, variant, notes, extensions });
    const { scenario, ...others } = trialFor(seed);
    return {
      options: {
        ...others,
        scenario: { ...scenario, expected: expectedOfEach(scenario.expected) },
      },
      source: sourceOf(file, { overrides, notes }),
    };
  } catch (error) {
    if (error instanceof UsageError || error instanceof ScenarioError) return null;
    throw error;
  }
}
