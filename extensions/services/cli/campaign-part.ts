/** Adds the services' engines, a patched client and the enumerated crashes to a campaign. */
import { isInShard } from "../../../src/campaign/planning/shard.ts";
import type { CampaignPart } from "../../../src/cli/campaign/campaign-parts.ts";
import type { CampaignPlan } from "../../../src/cli/campaign/campaign-plan.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { engineOf } from "../databases/index.ts";
import { nodeRuntime } from "../node-runtime.ts";
import { CrashResults } from "../twins/crash-results.ts";

export const SERVICES_PART: CampaignPart = {
  completePlan: (plan) => withClientChanges(withEngines(plan)),
  begin({ header: { crashes = {} }, shard }, summary) {
    const results = new CrashResults();
    for (const [scenario, all] of Object.entries(crashes))
      results.plan(
        scenario,
        all.filter((_, i) => isInShard(shard, i)),
      );
    summary.crashes = results;
  },
};

function withEngines(plan: CampaignPlan): CampaignPlan {
  const scenarios = plan.scenarios.map((scenario) => ({
    ...scenario,
    engines: (scenario.services ?? []).map(engineOf),
  }));
  return { ...plan, scenarios };
}

/** Returns the plan unchanged if real brokers have changes, which include the client's. Throws UsageError. */
function withClientChanges(plan: CampaignPlan): CampaignPlan {
  const { header, scenarios, resumed } = plan;
  const clients = scenarios.find((one) => one.clients?.patch !== undefined)?.clients;
  if (clients === undefined || (header.patch ?? header.base) !== undefined) return plan;
  const cold = header.jvmStart === "cold" && { cold: true };
  const driver = nodeRuntime().driver({ ...clients, ...cold });
  if (typeof driver === "string") throw new UsageError(driver);
  const { code: changedCode, start } = driver.java ?? {};
  if (changedCode === undefined || start === undefined) return plan;
  if (resumed !== null && header.changedCode?.digest !== changedCode.digest) {
    throw new UsageError("--resume: the changed classes differ from those that the campaign ran");
  }
  return { ...plan, header: { jvmStart: start, ...header, changedCode } };
}
