/** `npm start`: tests the three guarantees on both control planes, and then shows a loss and a counterexample. */

import { sampleVariant } from "../api/explore/variant-sample.ts";
import { Store } from "../campaign/files/store.ts";
import { findScenario } from "../campaign/library.ts";
import { prepare } from "../campaign/trial-request.ts";
import { Exploration } from "../explore/exploration.ts";
import type { Answer } from "../explore/partition/partition-answer.ts";
import { headlineOf, mainCounterexample } from "../explore/partition/partition-text.ts";
import { decide } from "../trial/gate/decide.ts";
import { watchReach } from "../trial/outcome/health/reach.ts";
import { stepTable } from "../trial/steps/step-table.ts";
import { Trial } from "../trial/trial.ts";
import type { TrialName } from "../ui/report/terminal/commands.ts";
import { commandLines, replayCommand } from "../ui/report/terminal/commands.ts";
import { type NamedResult, startLines, worstOf } from "../ui/report/terminal/start-screen.ts";
import { headlineLine } from "../ui/report/terminal/summary-lines.ts";
import type { Paint } from "../ui/report/terminal/text.ts";
import type { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { outputOf, warnAboutStore } from "./output.ts";
import { openingOf } from "./validate/explore-screen.ts";

const CLUSTERS = [
  { title: "ZooKeeper (3.9)", overrides: [] },
  { title: "KRaft (4.4)", overrides: [{ key: "kafka", value: "4.4" }] },
];

/** `variant` plants a bug in the trials of the guarantees. */
export function start(io: Io, seeds = 10, variant: string | null = null): ExitCode {
  const run = (name: TrialName): NamedResult => {
    const source = findScenario(name.scenario, io.cwd, io.extensions);
    const trial = new Trial(
      prepare({ ...name, source, extensions: io.extensions }).trialFor(name.seed),
    );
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
  say(startLines(columns, loss, counterexampleLines(io, colors), colors));
  const { result } = worstOf([...columns.flatMap(({ trials }) => trials), loss]);
  // These are shipped searches, whose generated faults may miss.
  return decide({ status: result.status, requirements: [] }).exitCode;
}

function counterexampleLines(io: Io, colors: Paint): string[] {
  const store = new Store(io.cwd);
  const exploration = new Exploration({
    source: null,
    overrides: [
      { key: "min.insync.replicas", value: "1" },
      { key: "unclean.leader.election.enable", value: "true" },
    ],
    variant: null,
    faults: 2,
    budgetMs: null,
    also: [],
    only: ["kill", "stall"],
    failOn: ["loss"],
    sampler: sampleVariant,
    hasTrials: false,
    threads: 0,
    extensions: [],
    store,
  });
  Array.from(exploration.run());
  const [answer] = exploration.answers() as [Answer];
  const main = mainCounterexample(answer);
  store.offer(main?.file);
  warnAboutStore(store, io);
  return [
    colors.bold("Is acks=all safe with min.insync.replicas=1 and unclean elections?"),
    headlineLine(openingOf(answer, headlineOf(answer)), colors),
    ...(main ? stepTable(main).map((line) => ` ${line}`) : []),
    ...(main?.file ? commandLines([["Replay", replayCommand(main.file)]]) : []),
  ];
}
