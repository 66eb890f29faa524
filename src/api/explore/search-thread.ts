/** The entry point of a search's worker thread. */

import { type ExplorationPlan, workOf } from "../../explore/plan.ts";
import { serveJobs, type ThreadTask } from "../../explore/running/threads.ts";
import { sampleVariant } from "./variant-sample.ts";

export function runSearchThread(task: ThreadTask<ExplorationPlan>): void {
  serveJobs(task, () => workOf(task.plan, task.watch, sampleVariant).jobs);
}
