/** Registers `trial audit`, which is imported on demand. */

import type { CliExtension } from "../../../src/cli/extension.ts";
import { allowKnownBugsOption } from "../../../src/cli/known-bugs-option.ts";
import { OutputOption, reportOption } from "../../../src/cli/output-flags.ts";
import {
  CONFIG_HELP,
  FAIL_ON_HELP,
  JSON_HELP,
  KAFKA_HELP,
  type Listing,
  MODE_HELP,
  type Registrar,
  repeated,
  SET_HELP,
} from "../../../src/cli/registrar.ts";
import { addNoCode } from "../../../src/cli/stored-code.ts";
import type { AuditCommandOptions } from "./audit-command.ts";
import { DEFAULT_PAGE, DEFAULT_SEEDS, SNAPSHOT } from "./audit-outputs.ts";

export const AUDIT_CLI: CliExtension = {
  register,
};

const AUDIT_LISTING: Listing = {
  details:
    "Reads your running cluster or the files that configure it, and the files of your clients. It then runs common incidents against a model of that system. It reports what each incident loses and how long it stops your clients, and recommends one configuration.",
  takes: [
    "Settings files, such as server.properties, Compose files, Helm values or a snapshot, or folders to search for them. One file may be a scenario",
  ],
  page: "audit.md",
  group: "Your own system:",
};

function register({ command, end, io }: Registrar): void {
  const audit = command(
    "audit [file...]",
    "run common incidents against a model of your cluster",
    [
      "trial audit --bootstrap-server kafka1:9092 producer.properties",
      "trial audit server.properties producer.properties",
      "trial audit docker-compose.yml --report",
      "trial audit deploy --client kafkajs",
      "trial audit kafka.yaml topics.txt --set brokers=6 --write incidents",
    ],
    AUDIT_LISTING,
  )
    .option(
      "--bootstrap-server <host:port>",
      "read the brokers and topics from a running cluster, which is not changed",
    )
    .option(
      "--command-config <file>",
      "the properties file with the TLS and SASL settings, as for Kafka's tools",
    )
    .addOption(
      new OutputOption(
        "--snapshot <file>",
        "save what the cluster reported, without secrets, for audit or --config to read later",
        SNAPSHOT,
      ),
    )
    .option("--kafka <release>", KAFKA_HELP)
    .option("--mode <mode>", MODE_HELP)
    .addOption(repeated("--set <key=value>", SET_HELP))
    .addOption(repeated("--config <file>", CONFIG_HELP))
    .option(
      "--client <library>",
      "give the model's clients the defaults of librdkafka, kafkajs, kafka-python-2, aiokafka or sarama",
    )
    .option("--seeds <range>", `the seeds to run for each incident (default: ${DEFAULT_SEEDS})`)
    .option("--workers <count>", "the number of worker threads (default: one per core)")
    .addOption(
      new OutputOption(
        "--write <folder>",
        "save the scenarios here instead of in the store",
        "folder",
      ),
    )
    .addOption(reportOption("write an HTML report", () => DEFAULT_PAGE))
    .addOption(repeated("--fail-on <what>", FAIL_ON_HELP))
    .addOption(allowKnownBugsOption())
    .option("--strict", "with --fail-on, exit with 2 if an unread resource refers to Kafka")
    .option("--dry-run", "show the exposed topics and what was read, and run nothing")
    .option("--verbose", "show every topic, note, incident and setting, instead of one screen")
    .option("--json", JSON_HELP)
    .action(async (files: string[], options: AuditCommandOptions) => {
      const { auditCommandLine } = await import("./audit-command.ts");
      end(await auditCommandLine(files, options, io));
    });
  addNoCode(audit, io);
}
