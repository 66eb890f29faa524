/**
 * A queue worker process for tests. Run `node far-worker.mjs redis://...`, and stop it with
 * SIGTERM.
 */
import { once } from "node:events";
import { queueWorker } from "../workers/queue.ts";
import { respond as work } from "../workers/respond.ts";

const worker = await queueWorker(process.argv[2] as string, 1, async (job) =>
  "cut" in job ? work(job) : work(job),
);
process.stdout.write("ready\n");
await once(process, "SIGTERM");
await worker.close();
