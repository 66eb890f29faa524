/**
 * Commands that run trials: run, campaign, replay, shrink. A run must answer fast: the others
 * are loaded when they are called.
 */
import type { Command } from "commander";
import { FAIL_ON_FORMS } from "../trial/outcome/demands.ts";
import { UsageError } from "../util/usage-error.ts";
import type { BisectOptions } from "./bisect-command.ts";
import type { CampaignCommandOptions } from "./campaign-command.ts";
import type { MergeOptions } from "./merge-command.ts";
import type { OddsOptions } from "./odds-command.ts";
import { KAFKA_HELP, MODE_HELP, REAL_HELP, type Registrar, repeated } from "./registrar.ts";
import type { ReplayOptions } from "./replay-command.ts";
import { type RunOptions, runCommandLine } from "./run-command.ts";
import type { ShrinkCommandOptions } from "./shrink-command.ts";
import type { WorkerCommandOptions } from "./worker-command.ts";

const FAIL_ON_HELP = `exit with 1 on: ${FAIL_ON_FORMS}`;

const CONFIG_HELP = "your settings file: server.properties, Compose, Spring";

/** Options that count where a scenario is named, and not a failure file. */
function ofScenario(command: Command): Command {
  return command
    .option("--kafka <release>", KAFKA_HELP)
    .option("--mode <mode>", MODE_HELP)
    .addOption(repeated("--set <key=value>", "of a scenario: as in trial run; may be repeated"))
    .addOption(repeated("--config <file>", CONFIG_HELP))
    .option("--variant <name>", "of a scenario: the behaviour that is known to be wrong");
}

export function registerRunning({ command, end, io }: Registrar): void {
  command("run <scenario>", "run one scenario (shipped name or path) under one seed", [
    "trial run healthy",
    "trial run jepsen-2013 --seed 7 --set min.insync.replicas=2",
    "trial run swarm --seed $(git rev-parse HEAD) --verify",
    "trial run ./my-scenario.yaml --variant no-truncation --json",
  ])
    .option("--seed <seed>", "a number or any text, such as a commit (default: drawn and printed)")
    .option("--kafka <release>", KAFKA_HELP)
    .option("--mode <mode>", MODE_HELP)
    .addOption(repeated("--set <key=value>", "change a field or a Kafka setting; may be repeated"))
    .addOption(repeated("--config <file>", CONFIG_HELP))
    .option("--variant <name>", "run a behaviour that is known to be wrong (trial list variants)")
    .option("--log [form]", "short: a line per state transition; full: every observation")
    .option("--verbose", "every draw, goal and fault, findings with their reasons")
    .option("--verify", "run twice and name the first event that differs")
    .option("--json", "one object on stdout, text for people on stderr")
    .option("--out <file>", "write the failure file here, whatever the verdict")
    .option("--report [file]", "write a report that opens in a browser (see trial view)")
    .option("--history <file>", "write what the clients saw: NDJSON, or Jepsen's EDN for *.edn")
    .addOption(repeated("--fail-on <what>", FAIL_ON_HELP))
    .option("--junit <file>", "write the result as JUnit XML")
    .option("--watch", "run again whenever the file changes")
    .option("--real [folder]", REAL_HELP)
    .option("--logs <folder>", "with --real: keep what brokers and controllers wrote")
    .action(async (scenario: string, options: RunOptions & { readonly watch?: boolean }) => {
      if (options.watch !== true) end(await runCommandLine(scenario, options, io));
      else {
        const { watchRun } = await import("./watch.ts");
        end(await watchRun(scenario, options, io));
      }
    });

  command(
    "campaign [scenario...]",
    "run many seeds (default: all shipped scenarios; also by pattern)",
    [
      "trial campaign --budget 60s",
      "trial campaign swarm --seeds 1..1000 --bail 1",
      "trial campaign 'jepsen*' --seeds 1..20 --set min.insync.replicas=2",
      "trial campaign leader-crash --seeds 1..20 --with min.insync.replicas=1,2",
      "trial campaign --resume                     goes on after a crash or Ctrl-C",
    ],
  )
    .option("--seeds <range>", "A..B, or A.. with a budget (default: from a drawn seed on)")
    .option("--budget <duration>", "such as 60s or 10m (default: 60s without --seeds)")
    .option("--brief", "fewer records, so that each scenario has its turn within the budget")
    .option("--workers <count>", "worker threads; 0: in the main thread (default: one per core)")
    .option("--shard <part>", "such as 3/10: this machine's part of the seeds (see trial merge)")
    .option("--queue <url>", "a Redis: trial worker computes, on any number of machines")
    .option("--real [folder]", "on Kafka's own code: see trial run --help")
    .option("--confirm", "then try on Kafka's own code what the model lost, once for each reason")
    .option("--bail <count>", "stop after this many failures")
    .option("--verdict-only", "end each trial at its first violation; leaves no failure files")
    .option("--resume [journal]", "go on with a campaign that was cut short (default: the newest)")
    .option("--kafka <release>", KAFKA_HELP)
    .option("--mode <mode>", MODE_HELP)
    .addOption(repeated("--set <key=value>", "in every scenario: as in trial run; may be repeated"))
    .addOption(repeated("--config <file>", CONFIG_HELP))
    .option("--variant <name>", "run a behaviour that is known to be wrong")
    .option("--verbose", "every scenario, clause and goal")
    .addOption(repeated("--with <key=a,b>", "run the same seeds under each value, side by side"))
    .option("--json", "one object on stdout, text for people on stderr")
    .option("--report [file]", "write a page of the campaign, and reports of its failures")
    .addOption(repeated("--fail-on <what>", FAIL_ON_HELP))
    .option("--junit <file>", "write the results as JUnit XML")
    .action(async (scenarios: string[], options: CampaignCommandOptions) => {
      if ((options.with?.length ?? 0) > 0) {
        if (options.resume !== undefined) {
          throw new UsageError("--resume: settings side by side (--with) start again each time");
        }
        if (options.verdictOnly === true) {
          throw new UsageError("--verdict-only: settings side by side (--with) need whole trials");
        }
        if (options.real !== undefined || options.confirm === true) {
          throw new UsageError("--with: settings side by side run in the model, without --real");
        }
        const { sweepCommandLine } = await import("./sweep-command.ts");
        end(await sweepCommandLine(scenarios, options, io));
        return;
      }
      const { campaignCommandLine } = await import("./campaign-command.ts");
      end(await campaignCommandLine(scenarios, options, io));
    });

  command("merge <journal...>", "put the parts of a campaign together", [
    "trial merge parts/*/campaigns/*.ndjson",
  ])
    .option("--verbose", "every scenario, clause and goal")
    .option("--json", "one object on stdout, text for people on stderr")
    .option("--report [file]", "write a page of the campaign, and reports of its failures")
    .option("--junit <file>", "write the results as JUnit XML")
    .action(async (journals: string[], options: MergeOptions) => {
      const { mergeCommandLine } = await import("./merge-command.ts");
      end(await mergeCommandLine(journals, options, io));
    });

  command("worker", "run trials for campaigns that were started with --queue", [
    "trial worker --queue redis://127.0.0.1:6379",
  ])
    .requiredOption("--queue <url>", "the Redis or Valkey of the campaign")
    .option("--workers <count>", "worker threads (default: one per core)")
    .action(async (options: WorkerCommandOptions) => {
      const { workerCommandLine } = await import("./worker-command.ts");
      end(await workerCommandLine(options, io));
    });

  ofScenario(
    command("odds <what>", "how often a failure shows, and how sure it is that it is gone", [
      "trial odds store/latest/failure.json",
      "trial odds swarm --seed 2 --variant no-truncation --budget 30s",
      "trial odds store/campaigns/2026-12-19T18-40-42-728Z.ndjson",
    ]),
  )
    .option("--seed <seed>", "of a scenario: one under which it fails")
    .option("--check <name>", "which check (default: the first that failed)")
    .option("--seeds <range>", "A..B to try (default: from 1 until the time is up)")
    .option("--budget <duration>", "such as 30s or 10m (default: 60s)")
    .option("--workers <count>", "worker threads (default: one per core)")
    .option("--json", "one object on stdout, text for people on stderr")
    .action(async (what: string, options: OddsOptions) => {
      const { oddsCommandLine } = await import("./odds-command.ts");
      end(await oddsCommandLine(what, options, io));
    });

  command("bisect <failure>", "find the commit that introduced a failure", [
    "trial bisect store/latest/failure.json --good v1.4.0",
    'trial bisect store/latest/failure.json --good HEAD~40 --prepare "npm ci"',
  ])
    .requiredOption("--good <revision>", "where it did not show yet")
    .option("--bad <revision>", "where it shows", "HEAD")
    .option("--seeds <count>", "seeds to try in each commit, from the failure's on", "20")
    .option(
      "--prepare <command>",
      "makes a checked out commit ready",
      "npm ci && npm run build --if-present",
    )
    .option("--trial <command>", "how to call trial there", "npx trial")
    .action(async (failure: string, options: BisectOptions) => {
      const { bisectCommandLine } = await import("./bisect-command.ts");
      end(await bisectCommandLine(failure, options, io));
    });

  command("replay <file>", "repeat the trial of a failure file", [
    "trial replay store/latest/failure.json",
    "trial replay store/swarm/42/failure.json --log full",
  ])
    .option("--log [form]", "short: a line per state transition; full: every observation")
    .option("--verbose", "every draw, goal and fault, findings with their reasons")
    .option("--json", "one object on stdout, text for people on stderr")
    .action(async (file: string, options: ReplayOptions) => {
      const { replayCommandLine } = await import("./replay-command.ts");
      end(await replayCommandLine(file, options, io));
    });

  ofScenario(
    command("shrink <file-or-scenario>", "cut a failing trial down to what it needs", [
      "trial shrink store/latest/failure.json",
      "trial shrink swarm --seed 2 --variant unclean-election-always",
      "trial shrink jepsen-2013 --seed 1 --clause C-8 --json",
    ]),
  )
    .option("--seed <seed>", "of a scenario: the seed that failed")
    .option("--check <name>", "which check must go on failing (default: the first that failed)")
    .option(
      "--clause <claim>",
      "a finding outside of the guarantee under this clause, such as unclean-election or C-8",
    )
    .option("--budget <duration>", "time limit (default: 60s)")
    .option("--json", "one object on stdout, text for people on stderr")
    .action(async (argument: string, options: ShrinkCommandOptions) => {
      const { shrinkCommandLine } = await import("./shrink-command.ts");
      end(await shrinkCommandLine(argument, options, io));
    });
}
