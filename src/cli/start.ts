/** `npm start`: tests the three guarantees on both control planes, and then shows one loss. */

import { findScenario, prepare } from "../extensions/scenarios.ts";
import { Trial } from "../extensions/trials.ts";
import { watchReach } from "../trial/outcome/reach.ts";
import type { TrialName } from "../ui/report/terminal/commands.ts";
import { type NamedResult, startLines, worstOf } from "../ui/report/terminal/start-screen.ts";
import type { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { outputOf } from "./output.ts";
import { exitCodeOf } from "./run/execute.ts";

const CLUSTERS = [
  { title: "ZooKeeper (3.9)", overrides: [] },
  { title: "KRaft (4.4)", overrides: [{ key: "kafka", value: "4.4" }] },
];

/** `variant` plants a bug in the trials of the guarantees. */
export function start(io: Io, seeds = 10, variant: string | null = null): ExitCode {
  const run = (name: TrialName): NamedResult => {
    const source = findScenario(name.scenario, io.cwd);
    const trial = new Trial(prepare({ ...name, source }).trialFor(name.seed));
    const reachOf = watchReach(trial);
    const result = trial.run();
    return { name, result, reach: reachOf() };
  };
  if (io.terminal) io.err(`Running ${seeds * CLUSTERS.length} trials...\n`);
  const columns = CLUSTERS.map(({ title, overrides }) => ({
    title,
    trials: Array.from({ length: seeds }, (_, i) =>
      run({ scenario: "three-guarantees", seed: `${i + 1}`, variant, overrides }),
    ),
  }));
  const loss = run({ scenario: "acks-1-loss", seed: "1", variant: null, overrides: [] });
  const { say, colors } = outputOf({}, io);
  say(startLines(columns, loss, colors));
  return exitCodeOf(worstOf([...columns.flatMap(({ trials }) => trials), loss]).result);
}
