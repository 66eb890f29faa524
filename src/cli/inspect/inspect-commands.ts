/** Registers the inspection commands: play, view, explain, stories, list and schema. */

import { PLAYGROUND, REFERENCE_PAGE, REPORT, TRACE } from "../../campaign/files/output-kinds.ts";
import { OutputOption, reportOption } from "../output-flags.ts";
import { JSON_HELP, type Registrar, withSettings } from "../registrar.ts";
import type { StoriesOptions } from "../validate/stories-command.ts";
import type { ExplainOptions } from "./explain-command.ts";
import type { PlayOptions } from "./play-command.ts";
import type { ViewOptions } from "./view-command.ts";

export function registerLooking({ command, end, io }: Registrar): void {
  command("play [question]", "write an offline page for learning Kafka by breaking it", [
    "trial play",
    "trial play second-broker --out play.html",
    "trial play --list",
  ])
    .addOption(
      new OutputOption("--out <file>", "the file to write (default: play.html)", PLAYGROUND),
    )
    .option("--reports", "also write the reports that the lessons link to")
    .option("--list", "list the lessons")
    .option("--json", "print JSON to stdout")
    .action(async (question: string | undefined, options: PlayOptions) => {
      const { playCommandLine } = await import("./play-command.ts");
      end(await playCommandLine(question, options, io));
    });

  const view = command("view <trial>", "write a trial's HTML report", [
    "trial view store/latest/failure.json",
    "trial view jepsen-2013 --seed 1 --out report.html",
    "trial view jepsen-2013 --seed 1 --compare 2",
  ]).option("--seed <seed>", "the seed, if <trial> is a scenario");
  withSettings(view)
    .addOption(
      new OutputOption(
        "--out <file>",
        "the file to write (default: named after the scenario and seed)",
        ({ perfetto }) => (perfetto ? TRACE : REPORT),
      ),
    )
    .option("--compare <other>", "compare with another failure file or seed")
    .option("--perfetto", "write a trace for ui.perfetto.dev instead")
    .option("--json", "print JSON to stdout")
    .action(async (trial: string, options: ViewOptions) => {
      const { viewCommandLine } = await import("./view-command.ts");
      end(await viewCommandLine(trial, options, io));
    });

  const explain = command(
    "explain <what...>",
    "define a name or code, or trace a record, group or time in a trial",
    [
      "trial explain C-8",
      "trial explain jepsen-2013 --seed 1 --why",
      "trial explain jepsen-2013 --seed 1 --record orders-0@300",
      "trial explain jepsen-2013 --seed 1 --at 12.3s",
      "trial explain rebalance-storm --seed 1 --group billing",
      "trial explain store/latest/failure.json --record orders-0@17",
    ],
  )
    .option(
      "--why [harm]",
      "find by experiment what caused a violation, a waived finding, a harm such as loss, or a latency such as p99>500ms (default: the headline's failure)",
    )
    .option("--budget <duration>", "with --why: the time limit (default: 10m)")
    .option("--workers <count>", "with --why: worker threads (default: one per core)")
    .addOption(reportOption("with --why: write the trial's HTML report with the answers"))
    .option("--verbose", "with --why: show every figure of every experiment")
    .option("--record <record>", "trace the record at topic-partition@offset, as in orders-0@17")
    .option("--at <time>", "show the cluster at this virtual time, such as 12.3s")
    .option("--group <name>", "show the generations and assignments of this consumer group")
    .option("--seed <seed>", "the seed, if <what> is a scenario");
  withSettings(explain)
    .option("--json", JSON_HELP)
    .action(async (words: string[], options: ExplainOptions) => {
      const { explainCommandLine } = await import("./explain-command.ts");
      end(await explainCommandLine(words.join(" "), options, io));
    });

  command(
    "stories [story...]",
    "run the stories, which are protocol tests that read as documentation",
    [
      "trial stories",
      "trial stories kip-101-loss --show",
      "trial stories ./my-story.txt --rewrite",
    ],
  )
    .option("--kafka <release>", "run on the model of this release, such as 4.4")
    .option("--show", "print the story with the output of its commands")
    .option("--rewrite", "replace the expected output in the file with the actual output")
    .option("--json", JSON_HELP)
    .action(async (names: string[], options: StoriesOptions) => {
      const { storiesCommandLine } = await import("../validate/stories-command.ts");
      end(storiesCommandLine(names, options, io));
    });

  command("list [section]", "list scenarios, faults, checks and other named things", [
    "trial list",
    "trial list scenarios",
    "trial list variants --json",
    "trial list --html reference.html",
  ])
    .option("--json", "print JSON to stdout")
    .addOption(
      new OutputOption(
        "--html <file>",
        "write a reference page with every name and its description",
        REFERENCE_PAGE,
      ),
    )
    .action(async (section: string | undefined, options: { json?: boolean; html?: string }) => {
      const { listCommandLine } = await import("../help/list-command.ts");
      end(listCommandLine(section, options, io));
    });

  command("schema", "print the JSON Schema of scenario files", [
    "trial schema > scenario.schema.json",
  ]).action(async () => {
    const { scenarioJsonSchema } = await import("../../scenario/schema/scenario-schema.ts");
    io.out(`${JSON.stringify(scenarioJsonSchema(), null, 2)}\n`);
  });
}
