/** The entry point of worker threads. Piscina calls the default export with each job. */
import type { InstallJob } from "../extensions/real-kafka/install/install-now.ts";
import type { Installation } from "../extensions/real-kafka/install/installation.ts";
import { install } from "../extensions/real-kafka/workers.ts";
import { type Job, type JobResult, runJob } from "../src/campaign/workers/work.ts";
import { EXTENSIONS } from "./extensions.ts";

export default function work(job: Job | InstallJob): JobResult | Promise<Installation> {
  return "install" in job ? install(job) : runJob(job, EXTENSIONS);
}
