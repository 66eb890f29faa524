/**
 * Audits generated unsound clusters with one seed, reads the recommendation from the screen, makes those changes
 * in the files, and runs every incident again. Each promised figure must hold, and no send may fail without
 * faults that succeeded before. Run `npm run bench -- advice [--count 30] [--seed 1]`.
 */
import { parseArgs } from "node:util";
import { followAdvice, unsoundClusters } from "../../advice/printed-advice.ts";

const { values } = parseArgs({
  options: { count: { type: "string", default: "30" }, seed: { type: "string", default: "1" } },
});
const clusters = unsoundClusters(Number(values.count), Number(values.seed));
let [advised, failed] = [0, 0];
for (const [i, cluster] of clusters.entries()) {
  const { screen, changes, promises, problems } = await followAdvice(cluster);
  console.log(`${i}: Kafka ${cluster.kafka}, ${changes} changes, ${promises} promised figures`);
  if (changes > 0) advised++;
  if (problems.length === 0) continue;
  failed++;
  console.log([JSON.stringify(cluster), screen, ...problems].join("\n"));
}
const seconds = Math.round(process.cpuUsage().user / 1e6);
console.log(
  `${advised} of ${clusters.length} clusters got advice, and ${failed} broke a promise (${seconds} CPU seconds)`,
);
process.exitCode = Number(failed > 0);
