/** What `trial COMMAND --help` and the reference say about each command of the core, beyond its one-line summary. */

export interface CommandDetails {
  /** What the command does, in full sentences. */
  readonly details: string;
  /** The descriptions of its arguments, in order. */
  readonly takes?: readonly string[];
  /** The page that says more, relative to docs/reference. */
  readonly page?: string;
}

export const COMMAND_DETAILS: { readonly [command: string]: CommandDetails } = {
  run: {
    details:
      "Runs one trial, which is one scenario with one seed, and prints its result. The same scenario, seed and build always give the same result. A failing trial leaves a failure file in the folder store.",
    takes: [
      "The name of a shipped scenario, or the path of a scenario file, a program or a project's folder",
    ],
    page: "results.md",
  },
  campaign: {
    details:
      "Runs many seeds of one or more scenarios on all cores, and sums up their results. Each finished trial is written to a journal, so an interrupted campaign can be resumed.",
    takes: [
      'Scenarios, as for trial run, or patterns such as "jepsen*". The default is all shipped scenarios',
    ],
    page: "campaigns.md",
  },
  merge: {
    details:
      "Combines the journals of a campaign that was split with --shard, and prints one result. It rejects journals with different seeds, settings or builds, and reports missing shards.",
    takes: ["The journal of each shard"],
    page: "campaigns.md",
  },
  worker: {
    details:
      "Takes trials from a Redis or Valkey server and runs them, for campaigns that were started with --queue. A worker must have the same build as the campaign.",
    page: "campaigns.md",
  },
  odds: {
    details:
      "Measures how often a failure occurs, and how many seeds must pass after a fix before you can trust it. Given a journal, it estimates the chance that another hour finds something new.",
    takes: ["A failure file, a scenario with --seed, or a campaign's journal"],
    page: "campaigns.md",
  },
  bisect: {
    details:
      "Searches the history of your Git repository for the commit that introduced a failure. It builds each commit that it tries, and runs several seeds on it.",
    takes: ["The failure file"],
    page: "campaigns.md",
  },
  replay: {
    details:
      "Runs the trial in a failure file again, with the same scenario, seed and faults. The file contains the whole scenario, so the original scenario file is not needed. Your code runs as it is now, and flags can change the settings or the variant, so the same file tests a fix. If the trial has changed and now passes, its faults are also tried under other timings. To keep a regression test, copy the file into a folder, and replay that folder with the flags of your fix. A replay cannot switch between ZooKeeper and KRaft. In your own scenario, a topic's setting overrides a broker's from --config, so change it with --set. A file can name code, such as a variant, a predicate or an application. That code runs only if you wrote the file with trial on this machine, if it is committed in your project, or with --run-code. Otherwise the replay lists the code, and cannot pass.",
    takes: ["A failure file, such as store/latest/failure.json, or a folder of them"],
    page: "regressions.md",
  },
  shrink: {
    details:
      "Removes faults, nodes and records from a failing trial for as long as the same check fails. It explains what is left, and writes a small scenario, and a failure file that you can keep as a regression test.",
    takes: ["A failure file, or a scenario with --seed"],
    page: "campaigns.md",
  },
  play: {
    details:
      "Writes the playground, an HTML page that works offline. Its lessons let you break a simulated cluster and see what Kafka does.",
    takes: ["The name of the lesson that the page opens with"],
    page: "playground.md",
  },
  view: {
    details:
      "Runs a trial and writes an HTML report that works offline. The report shows clients, faults, leaders and logs over time.",
    takes: ["A failure file, or a scenario with --seed"],
    page: "results.md",
  },
  explain: {
    details:
      "Defines any name or code that a result shows. With --record, --group or --at, it instead runs a trial again, and shows what happened to one record or consumer group, or the whole cluster at one time. With --why, it reruns the trial to find the faults that its harm needed, when it became inevitable, and the settings that prevent it.",
    takes: ["A name or code to define, or the failure file or scenario of a trial"],
    page: "results.md",
  },
  stories: {
    details:
      "Runs stories on the model. A story is a text file with commands that step through one part of Kafka's protocol, and the output that they must print.",
    takes: ["The names of shipped stories, or paths. The default is all shipped stories"],
  },
  list: {
    details:
      "Lists the things that you can name in a command or a scenario, each with a description.",
    takes: [
      "The list to print, such as scenarios, faults, invariants or variants. Without it, you get an overview of all lists",
    ],
  },
  schema: {
    details: "Prints a JSON Schema, with which an editor can complete and validate scenario files.",
    page: "scenarios.md",
  },
  claims: {
    details:
      "Tests things that people commonly say about Kafka, by searching for counterexamples and running the scenarios that show each known exception.",
    takes: [
      "The codes of the claims to test, as trial list claims prints them. The default is all claims",
    ],
    page: "guarantees.md",
  },
  variants: {
    details:
      "Tests the checks themselves. It plants each variant, which is a known bug, in the model, and then hunts for it by running seeds until a check catches it.",
    page: "../trust.md",
  },
  explore: {
    details:
      "Searches every order of writes, fetches and faults in one partition, with your settings or your variant. A change to the ZooKeeper or KRaft quorum gets a search of that quorum. It prints the shortest counterexample, or the bound that it has exhausted.",
    takes: [
      "A scenario whose cluster and settings to search. Without one, it searches the default cluster",
    ],
    page: "explore.md",
  },
  check: {
    details:
      "Checks a history, which is a record of what clients sent and received, for anomalies such as lost, duplicated and reordered records. The history can come from any Kafka cluster.",
    takes: [
      "A history in NDJSON or Jepsen's EDN, or the logs of Kafka's verifiable producer and consumer",
    ],
    page: "your-tests.md",
  },
  completion: {
    details:
      "Prints a script that makes your shell complete the commands, flags and names of trial.",
    takes: ["The shell: bash, zsh or fish"],
  },
};
