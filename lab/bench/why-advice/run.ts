/**
 * Runs `explain --why` on generated failures across releases, applies each change that its screen recommends, and
 * requires that all sends succeed without faults. Run `npm run bench -- why-advice [--count 100] [--seed 1]`.
 */
import { parseArgs } from "node:util";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { followRemedies, weakScenarios } from "../../advice/printed-remedies.ts";

const { values } = parseArgs({
  options: { count: { type: "string", default: "100" }, seed: { type: "string", default: "1" } },
});
const count = Number(values.count);
const folder = new TestFolder();
let [failures, recommended, blocking] = [0, 0, 0];
// Some scenarios come to no harm, and do not count.
for (const scenario of weakScenarios(5 * count, Number(values.seed))) {
  if (failures === count) break;
  const found = await followRemedies(scenario, folder);
  if (found === null) continue;
  failures++;
  recommended += found.recommended.length;
  blocking += found.problems.length;
  for (const text of found.problems) console.log(`${text} stops ${JSON.stringify(scenario)}`);
}
folder.remove();
const seconds = Math.round(process.cpuUsage().user / 1e6);
console.log(
  `${failures} failures got ${recommended} recommendations, of which ${blocking} stop the writes (${seconds} CPU seconds)`,
);
process.exitCode = Number(blocking > 0 || failures < count);
