/** Measures the scenario `swarm` against planted bugs, and prints the results. */
import type { PlantedBug } from "./bugs.ts";
import { plantedSwarm } from "./bundle.ts";
import type { SwarmResult } from "./swarm-search.ts";

function lineOf(result: SwarmResult): string {
  const { name, seconds, trials, changedTrials, inconclusiveTrials, caught } = result;
  const inconclusive = inconclusiveTrials > 0 ? ` (${inconclusiveTrials} inconclusive)` : "";
  const reached = changedTrials > 0 ? `reached in ${changedTrials}${inconclusive}` : "not reached";
  const outcome = caught === null ? "missed" : `caught by ${caught.check} with seed ${caught.seed}`;
  return `${name}: ${seconds.toFixed(1)} s, ${trials} trials, ${reached}, ${outcome}`;
}

export async function measureSwarm(
  bugs: readonly PlantedBug[],
  seconds: number,
  firstSeed: number,
): Promise<void> {
  const searchSwarm = await plantedSwarm(bugs);
  let reached = 0;
  let caught = 0;
  for (const result of searchSwarm({ names: bugs.map(({ name }) => name), seconds, firstSeed })) {
    console.log(lineOf(result));
    if (result.changedTrials > 0) reached++;
    if (result.caught !== null) caught++;
  }
  console.log(`${reached} of ${bugs.length} reached, ${caught} of ${bugs.length} caught`);
}
