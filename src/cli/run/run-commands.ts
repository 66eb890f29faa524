/**
 * Registers the commands that run trials. All except `run` are imported on demand, so that `run`
 * starts quickly.
 */

import { resolve } from "node:path";
import { Option } from "commander";
import { FAILURE_FILE, HISTORY } from "../../campaign/files/output-kinds.ts";
import { isFolder } from "../../campaign/files/paths.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { BisectOptions } from "../campaign/bisect-command.ts";
import type { CampaignCommandOptions } from "../campaign/campaign-command.ts";
import type { MergeOptions } from "../campaign/merge-command.ts";
import type { OddsOptions } from "../campaign/odds-command.ts";
import type { WorkerCommandOptions } from "../campaign/worker-command.ts";
import { rejectOtherFlags } from "../ignored-flags.ts";
import { allowKnownBugsOption } from "../known-bugs-option.ts";
import { junitOption, OutputOption, reportOption } from "../output-flags.ts";
import {
  CONFIG_HELP,
  FAIL_ON_HELP,
  JSON_HELP,
  type Registrar,
  repeated,
  SET_HELP,
  withSettings,
} from "../registrar.ts";
import type { ReplayOptions } from "../replay/replay-command.ts";
import type { ShrinkCommandOptions } from "../replay/shrink-command.ts";
import { campaignHint, type RunOptions, runCommandLine } from "./run-command.ts";

export function registerRunning({ command, end, io }: Registrar): void {
  const run = command("run <scenario>", "run one scenario with one seed", [
    "trial run healthy",
    "trial run jepsen-2013 --seed 7 --set min.insync.replicas=2",
    "trial run swarm --seed $(git rev-parse HEAD) --verify",
    "trial run ./my-scenario.yaml --variant no-truncation --json",
  ]).option(
    "--seed <seed>",
    "the seed, which is a number or any text, such as a commit ID (default: random). For a range, use trial campaign",
  );
  withSettings(run)
    .addOption(new Option("--seeds [range]", "an error that points to trial campaign").hideHelp())
    .option("--fingerprint <hex>", "say so if the trial differs from the one with this fingerprint")
    .option("--log [form]", "print each state transition (short) or every observation (full)")
    .option("--verbose", "show every setting, fault, finding and check")
    .option("--verify", "run twice and report the first event that differs")
    .option("--json", JSON_HELP)
    .addOption(
      new OutputOption(
        "--out <file>",
        "write the failure file here, even if the trial passes",
        FAILURE_FILE,
      ),
    )
    .addOption(reportOption("write an HTML report"))
    .addOption(
      new OutputOption(
        "--history <file>",
        "write the client history as NDJSON, or as Jepsen's EDN for *.edn",
        HISTORY,
      ),
    )
    .addOption(repeated("--fail-on <what>", FAIL_ON_HELP))
    .addOption(allowKnownBugsOption())
    .addOption(junitOption("write the result as JUnit XML"))
    .option("--watch", "rerun whenever the scenario file changes")
    .action(
      async (
        scenario: string,
        options: RunOptions & { readonly watch?: boolean; readonly seeds?: string | true },
      ) => {
        if (options.seeds !== undefined)
          throw new UsageError(
            `--seeds: run takes one --seed. ${campaignHint(scenario, String(options.seeds))}`,
          );
        if (options.watch !== true) end(await runCommandLine(scenario, options, io));
        else {
          const { watchRun } = await import("./watch.ts");
          end(await watchRun(scenario, options, io));
        }
      },
    );

  const campaign = command("campaign [scenario...]", "run many seeds of one or more scenarios", [
    "trial campaign --budget 60s",
    "trial campaign swarm --seeds 1..1000 --bail 1",
    'trial campaign "jepsen*" --seeds 1..20 --set min.insync.replicas=2',
    "trial campaign leader-crash --seeds 1..20 --with min.insync.replicas=1,2",
    "trial campaign --resume                     continue after a crash or Ctrl-C",
  ])
    .option(
      "--seeds <range>",
      "the seeds to run: A..B, one seed, or A.. with a budget (default: a random start)",
    )
    .option(
      "--budget <duration>",
      "stop after this much real time, such as 60s or 10m (default: 60s without --seeds, unless crashes are enumerated)",
    )
    .option("--brief", "reduce the load, so that every scenario runs within the budget")
    .option(
      "--workers <count>",
      "the number of worker threads, or 0 to use the main thread (default: one per core)",
    )
    .option("--shard <part>", "run one shard of the seeds, such as 3/10 (see trial merge)")
    .option(
      "--queue <url>",
      "distribute the trials to workers through this Redis URL (see trial worker)",
    )
    .option("--bail <count>", "stop after this many failures")
    .option(
      "--verdict-only",
      "end each trial at its first violation, which then leaves no failure file",
    )
    .option("--resume [journal]", "continue an interrupted campaign (default: the newest)");
  withSettings(campaign)
    .option("--verbose", "show every scenario, waiver, check and goal")
    .addOption(
      repeated("--with <key=a,b>", "run the same seeds with each value and compare the results"),
    )
    .option("--json", JSON_HELP)
    .addOption(reportOption("write HTML reports for the campaign and its notable trials"))
    .addOption(repeated("--fail-on <what>", FAIL_ON_HELP))
    .addOption(allowKnownBugsOption())
    .addOption(junitOption("write the results as JUnit XML"))
    .action(async (scenarios: string[], options: CampaignCommandOptions) => {
      const { shard, queue, workers } = options;
      if (queue !== undefined)
        rejectOtherFlags({ workers }, [], "with --queue, give it to trial worker instead");
      if ((options.with?.length ?? 0) > 0) {
        rejectOtherFlags({ shard, queue }, [], "cannot be combined with --with");
        if (options.resume !== undefined) {
          throw new UsageError("--resume: a comparison of settings (--with) cannot be resumed");
        }
        if (options.verdictOnly === true) {
          throw new UsageError(
            "--verdict-only: a comparison of settings (--with) needs complete trials",
          );
        }
        const { sweepCommandLine } = await import("../campaign/sweep-command.ts");
        end(await sweepCommandLine(scenarios, options, io));
        return;
      }
      const { campaignCommandLine } = await import("../campaign/campaign-command.ts");
      end(await campaignCommandLine(scenarios, options, io));
    });

  command("merge <journal...>", "combine the journals of a sharded campaign", [
    "trial merge parts/*/campaigns/*.ndjson",
  ])
    .option("--verbose", "show every scenario, waiver, check and goal")
    .option("--json", JSON_HELP)
    .addOption(reportOption("write HTML reports for the campaign and its notable trials"))
    .addOption(junitOption("write the results as JUnit XML"))
    .action(async (journals: string[], options: MergeOptions) => {
      const { mergeCommandLine } = await import("../campaign/merge-command.ts");
      end(await mergeCommandLine(journals, options, io));
    });

  command("worker", "run trials for campaigns that were started with --queue", [
    "trial worker --queue redis://127.0.0.1:6379",
  ])
    .requiredOption("--queue <url>", "the campaign's Redis or Valkey URL")
    .option("--workers <count>", "the number of worker threads (default: one per core)")
    .action(async (options: WorkerCommandOptions) => {
      const { workerCommandLine } = await import("../campaign/worker-command.ts");
      end(await workerCommandLine(options, io));
    });

  withSettings(
    command("odds <what>", "estimate a failure's rate, and the seeds needed to confirm a fix", [
      "trial odds store/latest/failure.json",
      "trial odds swarm --seed 5 --variant no-truncation --budget 30s",
      "trial odds store/campaigns/2026-12-19T18-40-42-728Z.ndjson",
    ]),
  )
    .option("--seed <seed>", "a failing seed, if <what> is a scenario")
    .option("--check <name>", "the check to look for (default: the first that failed)")
    .option("--seeds <range>", "the seeds to try (default: from 1 until the budget runs out)")
    .option(
      "--budget <duration>",
      "stop after this much real time, such as 30s (default: 60s, or 10m on real Kafka)",
    )
    .option("--workers <count>", "the number of worker threads (default: one per core)")
    .option("--json", JSON_HELP)
    .action(async (what: string, options: OddsOptions) => {
      const { oddsCommandLine } = await import("../campaign/odds-command.ts");
      end(await oddsCommandLine(what, options, io));
    });

  command("bisect <failure>", "find the commit that introduced a failure", [
    "trial bisect store/latest/failure.json --good v1.4.0",
    'trial bisect store/latest/failure.json --good HEAD~40 --prepare "npm ci"',
  ])
    .requiredOption("--good <revision>", "a revision without the failure")
    .option("--bad <revision>", "a revision with the failure", "HEAD")
    .option(
      "--seeds <count>",
      "how many seeds to try per commit, starting at the failure's seed",
      "20",
    )
    .option(
      "--prepare <command>",
      "the command that builds a checked-out commit",
      "npm ci && npm run build --if-present",
    )
    .option("--trial <command>", "the command that runs trial in the checkout", TRIAL_COMMAND)
    .action(async (failure: string, options: BisectOptions) => {
      const { bisectCommandLine } = await import("../campaign/bisect-command.ts");
      end(await bisectCommandLine(failure, options, io));
    });

  command("replay <file>", "repeat the trial in a failure file, or all in a folder", [
    "trial replay store/latest/failure.json",
    "trial replay store/latest/failure.json --set acks=all",
    'trial replay store/latest/failure.json --set "consumers[0].commit=after"',
    "trial replay regressions --config producer.properties --junit trial.xml",
    "trial replay store/swarm/42/failure.json --log full",
    "trial replay store/swarm-shrunk/42/failure.json --confirm",
  ])
    .addOption(repeated("--set <key=value>", SET_HELP))
    .addOption(repeated("--config <file>", CONFIG_HELP))
    .addOption(repeated("--fail-on <what>", FAIL_ON_HELP))
    .addOption(allowKnownBugsOption())
    .option("--variant <name>", "replace the recorded variant with a file, a planted bug or none")
    .option("--variations <count>", "other timings to try if the failure seems fixed (default: 20)")
    .option("--budget <duration>", "time limit for a file's variations (default: 10m)")
    .option("--workers <count>", "worker threads for variations (default: one per core)")
    .option("--log [form]", "print each state transition (short) or every observation (full)")
    .option("--verbose", "show every setting, fault, finding and check")
    .option("--json", JSON_HELP)
    .addOption(junitOption("write the results as JUnit XML"))
    .action(async (file: string, options: ReplayOptions) => {
      const { variations, budget } = options;
      if (variations === "0")
        rejectOtherFlags({ budget }, [], "cannot be combined with --variations 0");
      if (isFolder(resolve(io.cwd, file))) {
        const { replayFolder } = await import("../replay/replay-folder.ts");
        return end(await replayFolder(file, options, io));
      }
      const { replayCommandLine } = await import("../replay/replay-command.ts");
      end(await replayCommandLine(file, options, io));
    });

  withSettings(
    command("shrink <file-or-scenario>", "minimize a failing trial", [
      "trial shrink store/latest/failure.json",
      "trial shrink swarm --seed 1 --variant unclean-election-always",
      "trial shrink jepsen-2013 --seed 1 --clause C-8 --json",
    ]),
  )
    .option("--seed <seed>", "the failing seed, if the argument is a scenario")
    .option(
      "--check <name>",
      "the check, harm or condition to keep (default: the headline's failure)",
    )
    .option(
      "--clause <claim>",
      "minimize a waived finding instead, by its waiver or clause, such as unclean-election (C-8)",
    )
    .option(
      "--budget <duration>",
      "stop after this much real time (default: 60s, or 10m on real Kafka)",
    )
    .option("--verbose", "show every change, and the path of each record")
    .option("--json", JSON_HELP)
    .action(async (argument: string, options: ShrinkCommandOptions) => {
      const { shrinkCommandLine } = await import("../replay/shrink-command.ts");
      end(await shrinkCommandLine(argument, options, io));
    });
}
