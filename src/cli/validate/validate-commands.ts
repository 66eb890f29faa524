/** Registers the validation commands: claims, variants, explore and check. */
import { join } from "node:path";
import { OWN_FILE, VARIANT_TABLE } from "../../campaign/files/output-kinds.ts";
import { packageRoot } from "../../campaign/library.ts";
import type { CheckCommandOptions } from "../inspect/check-command.ts";
import { allowKnownBugsOption } from "../known-bugs-option.ts";
import { junitOption, OutputOption } from "../output-flags.ts";
import {
  JSON_HELP,
  KAFKA_HELP,
  MODE_HELP,
  type Registrar,
  repeated,
  SET_HELP,
} from "../registrar.ts";
import type { ClaimsCommandOptions } from "./claims-command.ts";
import type { ExploreCommandOptions } from "./explore-command.ts";
import type { VariantsCommandOptions } from "./variants-command.ts";

export function registerJudging(registrar: Registrar): void {
  const { command, end, io } = registrar;
  command("claims [claim...]", "test common claims about Kafka (default: all claims)", [
    "trial claims C-1 C-9 --seeds 100",
    "trial claims --matrix",
    "trial claims --planes",
    "trial claims --seeds 20 --json",
  ])
    .option("--kafka <release>", "Kafka release, such as 3.9 (default: the newest)")
    .option("--seeds <count>", "the number of trials per search (default: 10)")
    .option(
      "--workers <count>",
      "the number of worker threads, or 0 to use the main thread (default: one per core)",
    )
    .option("--matrix", "show which settings survive which failure; --seeds measures it again")
    .option("--planes", "show the same table for ZooKeeper, KRaft and KRaft with ELR")
    .addOption(
      new OutputOption("--write", "save the measurements in claims/measured.json", OWN_FILE, () =>
        join(packageRoot(), "claims", "measured.json"),
      ),
    )
    .option("--json", JSON_HELP)
    .action(async (claims: string[], options: ClaimsCommandOptions) => {
      const { claimsCommandLine } = await import("./claims-command.ts");
      end(await claimsCommandLine(claims, options, io));
    });

  command("variants", "verify that the checks catch planted bugs", [
    "trial variants --id no-truncation --id unfenced-fetch",
    "trial variants --budget 10m --write detection.md",
    "trial variants --search swarm --search blind --bases 5 --json",
  ])
    .addOption(repeated("--id <variant>", "test only this variant; may be repeated", "all"))
    .option(
      "--budget <duration>",
      "stop after this much real time, such as 60s or 10m (default: none)",
    )
    .option(
      "--seeds <count>",
      "the most trials in one hunt for a variant (default: depends on the tier)",
    )
    .option(
      "--bases <count>",
      "the number of hunts per variant, each from a different first seed (default: 3)",
    )
    .addOption(
      repeated("--search <name>", "search strategy: swarm or blind; may be repeated", "swarm"),
    )
    .option("--scenario <name>", "scenario to search: a shipped name or a path", "swarm")
    .option(
      "--workers <count>",
      "the number of worker threads, or 0 to use the main thread (default: one per core)",
    )
    .addOption(
      new OutputOption("--write <file>", "write the results as a Markdown table", VARIANT_TABLE),
    )
    .option("--json", JSON_HELP)
    .action(async (options: VariantsCommandOptions) => {
      const { variantsCommandLine } = await import("./variants-command.ts");
      end(await variantsCommandLine(options, io));
    });

  registerExplore(registrar);

  command(
    "check <history...>",
    "check a recorded history: NDJSON, Jepsen's EDN or verifiable client logs",
    [
      "trial run jepsen-2013 --seed 7 --history history.ndjson",
      "trial check history.ndjson",
      "trial check history.ndjson --allow unseen --no-idempotence --json",
      "trial check producer.log consumer.log",
    ],
  )
    .option("--sub-via <way>", "how consumers got their partitions: assign or subscribe", "assign")
    .option(
      "--isolation <level>",
      "the isolation level of the consumers: read_committed or read_uncommitted",
      "read_committed",
    )
    .option("--no-idempotence", "producers were not idempotent, and may have retried")
    .option("--no-final-phase", "the history does not end with reads of everything")
    .option("--no-transactions", "operations with several sends did not use transactions")
    .option("--ww-deps", "also look for cycles that involve write order, which Kafka allows")
    .addOption(repeated("--allow <anomaly>", "ignore this anomaly; may be repeated"))
    .option("--json", JSON_HELP)
    .action(async (histories: string[], options: CheckCommandOptions) => {
      const { checkCommandLine } = await import("../inspect/check-command.ts");
      end(checkCommandLine(histories, options, io));
    });
}

const EXPLORE_EXAMPLES = [
  "trial explore --kafka 3.9 --set min.insync.replicas=2",
  "trial explore --kafka 4.4 --fail-on unavailable --down 2",
  "trial explore --variant ./my-change.ts",
  "trial explore --config server.properties --also power-off",
  'trial explore --set "cluster.racks=[a, a, b]" --also rack --faults 2',
  "trial explore orders.yaml --faults 4 --budget 10m",
  "trial explore --real --patch build/classes --budget 5m",
];

const ONLY_HELP =
  "allow only these kinds of fault, such as kill,stop (an unclean and a clean shutdown)";

function registerExplore({ command, end, io }: Registrar): void {
  command(
    "explore [scenario]",
    "search every order of faults for the shortest counterexample",
    EXPLORE_EXAMPLES,
  )
    .option("--kafka <release>", KAFKA_HELP)
    .option("--mode <mode>", MODE_HELP)
    .addOption(repeated("--set <key=value>", SET_HELP))
    .addOption(
      repeated(
        "--config <file>",
        "search the topics in a settings file or a folder, as an audit reads it",
      ),
    )
    .option("--variant <name>", "search your change to Kafka from a file")
    .option(
      "--faults <count>",
      "the most faults in a sequence (default: a pass covers 2 for a partition, or 1 with more than three replicas or reassignments; 1 to 4 for a quorum; or as many as --budget allows)",
    )
    .option(
      "--budget <duration>",
      "stop after this much real time, such as 60s or 10m (default: none, or 10m with --real)",
    )
    .addOption(
      repeated(
        "--also <fault>",
        "also allow power-off, wipe-disk, the failure of a rack, reassign, or a lasting-cut that never heals; may be repeated",
      ),
    )
    .addOption(repeated("--only <faults>", ONLY_HELP))
    .addOption(repeated("--at-most <fault=count>", "limit one kind of fault, such as power-off=1"))
    .addOption(
      repeated(
        "--fail-on <what>",
        "what to search for: loss, duplicate, reorder or unavailable, or known-bug to exit with 1 for any harm of a known bug; may be repeated",
      ),
    )
    .addOption(allowKnownBugsOption())
    .option(
      "--down <count>",
      "for availability: the most brokers, racks or servers that stay down (default: 1)",
    )
    .option("--verbose", "show each search, every kind of fault, and all that is left out")
    .addOption(
      repeated(
        "--property <name>",
        "search for a violation of one check such as EnoughCopies, or of the predicate in a file",
      ),
    )
    .option("--json", JSON_HELP)
    .addOption(junitOption("write the answers as JUnit XML"))
    .action(async (scenario: string | undefined, options: ExploreCommandOptions) => {
      const { exploreCommandLine } = await import("./explore-command.ts");
      end(await exploreCommandLine(scenario, options, io));
    });
}
