/**
 * Benchmarks distributed campaigns, using the real CLI and a Redis on loopback. Requires `npm run
 * build`.
 *
 * `npm run bench -- fleet killed` runs four workers and kills them one after another with SIGKILL.
 * The results must equal a single process's: each of the TRIALS (10,000) appears once, with the
 * same verdict, fingerprint and outcome. A variant is enabled so that some trials fail. KILLS
 * selects another kill order.
 *
 * `npm run bench -- fleet speed` alternates between two single-threaded workers and two processes
 * that split the seeds without a queue. It compares CPU time, including the leader's and Redis's,
 * because other load would distort wall time, which is also shown. Set ROUNDS (5), SEEDS (200) and
 * SCENARIO (leader-crash).
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REDIS } from "../../../src/campaign/testing/fleet.ts";
import { killed } from "./killed.ts";
import { speed } from "./speed.ts";

const parts = { killed, speed };
const name = process.argv[2] ?? "killed";
const part = parts[name as keyof typeof parts];
if (part === undefined) throw new Error(`${name}: expected ${Object.keys(parts).join(" or ")}`);
if (REDIS === undefined) throw new Error("requires redis-server or valkey-server");
const folder = mkdtempSync(join(tmpdir(), "fleet-"));
try {
  process.exitCode = await part(folder);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
