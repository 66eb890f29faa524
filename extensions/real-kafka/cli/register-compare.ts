/** Registers `trial compare`, which is imported on demand. */

import { OWN_FILE } from "../../../src/campaign/files/output-kinds.ts";
import { packageRoot } from "../../../src/campaign/library.ts";
import { rejectOtherFlags } from "../../../src/cli/ignored-flags.ts";
import { OutputOption } from "../../../src/cli/output-flags.ts";
import { JSON_HELP, type Listing, type Registrar } from "../../../src/cli/registrar.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { comparedPath } from "../../../src/validate/claims/compared.ts";
import type { CompareOptions } from "./compare-command.ts";
import type { RandomOptions } from "./compare-random.ts";

const COMPARE_LISTING: Listing = {
  details:
    "Runs stories on both the model and real Kafka, and shows where their output differs. With --random, it instead sends random requests to Kafka's own classes and to the model.",
  takes: ["The names of shipped stories, or paths"],
  page: "../trust.md",
  group: "Validate:",
  before: "check",
};

export function registerCompare({ command, end, io }: Registrar): void {
  command(
    "compare [story...]",
    "run stories on both the model and real Kafka, and show the differences",
    [
      "trial compare high-watermark",
      "trial compare ./my-story.txt --kafka 3.6 --logs logs",
      "trial compare kip-101-loss --protocol 0.11.0-IV0",
      "trial compare missed-deposition --kafka 4.4",
      "trial compare --random controller --steps 1000000",
      "trial compare --json",
    ],
    COMPARE_LISTING,
  )
    .option(
      "--kafka <version>",
      "the release of real Kafka: 4.4.0, 3.9.2, 3.6.2 or 2.8.2 (default: 3.9.2; without stories, all of them)",
    )
    .option("--mode <mode>", "metadata mode: zookeeper or kraft (default: the story's)")
    .option("--protocol <version>", "inter-broker protocol version: 2.6 or 0.11.0-IV0")
    .addOption(
      new OutputOption("--write", "save the results in claims/compared.json", OWN_FILE, () =>
        comparedPath(packageRoot()),
      ),
    )
    .option(
      "--random [part]",
      "instead of stories, send random requests to Kafka's classes and to the model: controller, groups, log, assignors, partitioner or quorum (default: all)",
    )
    .option("--steps <n>", "with --random: requests per part (default: 100000)")
    .option("--seed <seed>", "with --random: the seed (default: 1)")
    .option("--variant <name>", "with --random: plant a known bug in the model")
    .option("--all", "with --random: continue after a difference, and report one of each kind")
    .option("--json", JSON_HELP)
    .action(async (stories: string[], options: CompareOptions & RandomOptions) => {
      if (options.random !== undefined) {
        const used = ["random", "kafka", "steps", "seed", "variant", "all", "json"];
        rejectOtherFlags(options, used, "cannot be combined with --random");
        if (stories.length > 0) throw new UsageError("--random: takes no stories");
        const { compareRandomly } = await import("./compare-random.ts");
        return end(await compareRandomly(options, io));
      }
      rejectOtherFlags(
        options,
        ["kafka", "mode", "protocol", "write", "logs", "cold", "json"],
        "needs --random",
      );
      const { compareCommandLine } = await import("./compare-command.ts");
      end(await compareCommandLine(stories, options, io));
    });
}
