/**
 * Checks that the warm image does not make results depend on the cache or the host.
 *
 * The same seeds run on the user's image with files on a disk, and on an image that is built for this
 * check, in another cache, with files on tmpfs and two workers that compete for the CPU. Another campaign
 * is killed with SIGKILL, which must leave no process and no folder. It takes about three CPU minutes.
 */
import { once } from "node:events";
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { cacheFolder } from "../../../extensions/runtime/cache-folder.ts";
import { RunningCampaign } from "./campaign.ts";
import { isRunning, treeOf } from "./process-tree.ts";

const SEEDS = 20;
const JARS = "kafka-4.4.0/jars";
const TMPFS_MAGIC = 0x01021994;
/** A guard removes the folder one second after the kill. */
const CLEANUP_MS = 4_000;

/** Prints each result, and returns true if all checks pass. */
export async function checkRepeatable(): Promise<boolean> {
  const onDisk = mkdtempSync(join(cacheFolder(), "repeatable-"));
  const inMemory = mkdtempSync("/dev/shm/repeatable-");
  try {
    if (statfsSync(onDisk).type === TMPFS_MAGIC) throw new Error("the cache is not on a disk");
    const jars = join(cacheFolder(), JARS);
    if (!existsSync(jars)) throw new Error("run a trial with --real first, to download Kafka");
    const cache = join(onDisk, "cache");
    cpSync(jars, join(cache, "kafka-trial", JARS), { recursive: true });
    const onOwnImage = async () => {
      const first = await fingerprints(1, { TMPDIR: mkdtempSync(join(onDisk, "tmp-")) });
      const left = await leftAfterKill(mkdtempSync(join(onDisk, "killed-")));
      console.log(`left after kill -9: ${left.join(", ") || "nothing"}`);
      return { first, left };
    };
    const [{ first, left }, second] = await Promise.all([
      onOwnImage(),
      fingerprints(2, { TMPDIR: inMemory, XDG_CACHE_HOME: cache }),
    ]);
    const same = [...first].filter(([seed, fingerprint]) => second.get(seed) === fingerprint);
    console.log(`${same.length} of ${SEEDS} seeds have the same fingerprint on both images`);
    return same.length === SEEDS && left.length === 0;
  } finally {
    for (const folder of [onDisk, inMemory]) rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the fingerprint of each seed that passed. */
async function fingerprints(workers: number, env: NodeJS.ProcessEnv): Promise<Map<string, string>> {
  const flags = ["--real", "--kafka", "4.4", "--workers", String(workers)];
  const campaign = new RunningCampaign({ seeds: SEEDS, flags, env });
  try {
    await once(campaign.child, "exit");
    if (campaign.jvmStart !== "warm") throw new Error("the campaign did not run on an image");
    const passed = campaign.trials().filter(({ verdict }) => verdict === "held");
    return new Map(passed.map(({ seed, fingerprint }) => [seed, fingerprint]));
  } finally {
    campaign.close();
  }
}

/** Kills a campaign while its JVMs run, and returns the processes and folders that remain. */
async function leftAfterKill(folder: string): Promise<string[]> {
  const flags = ["--real", "--kafka", "4.4", "--workers", "1"];
  const campaign = new RunningCampaign({ seeds: SEEDS, flags, env: { TMPDIR: folder } });
  let processes: number[] = [];
  // The command, the folder's guard, a controller and three brokers.
  while (processes.length < 6) {
    if (!campaign.isRunning) throw new Error("the campaign ended before it could be killed");
    await setTimeout(100);
    processes = treeOf(campaign.child.pid as number);
  }
  campaign.close();
  await setTimeout(CLEANUP_MS);
  return [...processes.filter(isRunning).map((pid) => `process ${pid}`), ...readdirSync(folder)];
}
