/** What an extension can add to `trial campaign` and `trial merge`. */
import type { CampaignSummary } from "../../campaign/results/summary.ts";
import type { TrialSummary } from "../../campaign/workers/task.ts";
import type { Io } from "../io.ts";
import type { Output } from "../output.ts";
import type { RequestExtension } from "../request/extension.ts";
import type { CampaignPlan, FlagReader, PlanOptions } from "./campaign-plan.ts";

export interface CampaignExtension extends RequestExtension {
  /** Called before the campaign is planned. Throws UsageError. */
  joinCampaign?(options: PlanOptions, io: Io): Promise<CampaignPart>;
}

/** The members are called in this order. Each may throw UsageError. */
export interface CampaignPart {
  /** Replaces the way in which a new campaign reads its flags. */
  readonly readFlags?: FlagReader | undefined;
  completePlan?(plan: CampaignPlan): CampaignPlan | Promise<CampaignPlan>;
  /** Sets the summary's targets, before any trial is counted. */
  begin?(plan: CampaignPlan, summary: CampaignSummary): void | Promise<void>;
  /** Called for each trial that its seed identifies, including those in a resumed journal. */
  add?(trial: TrialSummary): void;
  /** Prints its rows below the result, and returns its fields for `--json`. */
  report?(plan: CampaignPlan, summary: CampaignSummary, output: Output): Promise<object>;
}

export async function joinCampaign(options: PlanOptions, io: Io): Promise<CampaignPart[]> {
  const extensions: readonly CampaignExtension[] = io.extensions;
  const parts = await Promise.all(
    extensions.map((extension) => extension.joinCampaign?.(options, io)),
  );
  return parts.filter((part) => part !== undefined);
}
