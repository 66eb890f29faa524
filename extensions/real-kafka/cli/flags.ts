/** Adds the flags for real Kafka to the commands that run trials. */
import { Option } from "commander";
import { OutputOption } from "../../../src/cli/output-flags.ts";
import { type Registrar, repeated } from "../../../src/cli/registrar.ts";

const HEADING = "Real Kafka:";

/** The commands whose `--real` replaces the model in a scenario's trials. */
const WITH_SCENARIO = ["run", "campaign", "odds", "shrink", "view", "explain"];

export function registerFlags({ flags }: Registrar): void {
  const add = (commands: readonly string[], usage: string, description: string): void =>
    flags(commands, HEADING, () => [new Option(usage, description)]);
  add(
    WITH_SCENARIO,
    "--real [folder]",
    "run real Kafka instead of the model, optionally from a folder of jars",
  );
  add(
    ["explore"],
    "--real [folder]",
    "after the search, take its paths on real Kafka, optionally from a folder of jars",
  );
  flags(["compare"], HEADING, () => [
    new OutputOption("--logs <folder>", "keep the servers' files in this folder", "whole folder"),
  ]);
  add(
    [...WITH_SCENARIO, "explore", "compare"],
    "--cold",
    "start fresh JVMs for Kafka instead of restoring a warm one",
  );
  flags(["run"], HEADING, () => [
    new OutputOption(
      "--logs <folder>",
      "with --real: keep the servers' logs and files in this folder",
      "whole folder",
    ),
  ]);
  flags(["run", "campaign", "explore"], HEADING, changeFlags);
  add(
    ["campaign"],
    "--first-difference",
    "with --patch: group where trials first differ from unpatched ones",
  );
  add(
    ["campaign"],
    "--confirm",
    "rerun one trial on real Kafka for each cause of loss and each --fail-on condition that the model met",
  );
  flags(["replay"], HEADING, replayFlags);
}

/** The flags for testing a change to Kafka. */
function changeFlags(): Option[] {
  return [
    new Option("--patch <classes>", "with --real or --clients java: classes that replace Kafka's"),
    new Option(
      "--base <release>",
      "with --real: report which changes since this release or folder ran",
    ),
    new Option("--zookeeper <release>", "with --real: the release of ZooKeeper, such as 3.9.3"),
    new Option("--assertions", "with --real: enable Kafka's Java assertions"),
    repeated("--jvm-option <option>", "with --real: a JVM option; may be repeated"),
  ];
}

function replayFlags(): Option[] {
  return [
    new Option("--patch <classes>", "replace classes of real Kafka, and show the first difference"),
    new Option("--kafka <release>", "run the same faults on another release of real Kafka"),
    new Option("--zookeeper <release>", "run the same faults on another release of real ZooKeeper"),
    new Option("--confirm", "try to reproduce a failure of the model on real Kafka"),
    new Option("--attempts <count>", "with --confirm: the most trials on real Kafka (default: 10)"),
  ];
}
