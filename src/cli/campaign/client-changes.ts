/** Lets a campaign add up which changes of a patched Java client its trials executed. */
import { applicationRuntime } from "../../apps/host/application-runtime.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { CampaignPlan } from "./campaign-plan.ts";

/** Returns the plan unchanged if real brokers have changes, which include the client's. Throws UsageError. */
export function withClientChanges(plan: CampaignPlan): CampaignPlan {
  const { header, scenarios, resumed } = plan;
  const clients = scenarios.find((one) => one.clients?.patch !== undefined)?.clients;
  if (clients === undefined || (header.patch ?? header.base) !== undefined) return plan;
  const cold = header.jvmStart === "cold" && { cold: true };
  const driver = applicationRuntime().driver({ ...clients, ...cold });
  if (typeof driver === "string") throw new UsageError(driver);
  const { code: changedCode, start } = driver.java ?? {};
  if (changedCode === undefined || start === undefined) return plan;
  if (resumed !== null && header.changedCode?.digest !== changedCode.digest) {
    throw new UsageError("--resume: the changed classes differ from those that the campaign ran");
  }
  return { ...plan, header: { jvmStart: start, ...header, changedCode } };
}
