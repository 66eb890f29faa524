/** Registers `trial kafka`, which passes its arguments to a Kafka tool, and `trial rest`. */

import type { Listing, Registrar } from "../../../src/cli/registrar.ts";
import type { RestCommandOptions } from "./rest-command.ts";

const KAFKA_LISTING: Listing = {
  details:
    "Runs one of Kafka's command-line tools, without Java, against any cluster that accepts PLAINTEXT. The tools have the flags, output and exit codes of Kafka 3.9. Run trial kafka --help to list them.",
  takes: [
    "A tool's name without its prefix, such as topics, or install to install all tools under their usual names",
    "The tool's own arguments",
  ],
  page: "your-clients.md",
  group: "Serve real clients:",
};

const REST_LISTING: Listing = {
  details:
    "Serves the v2 and v3 APIs of Confluent's REST Proxy, without schemas, in front of a served or real cluster.",
  page: "your-clients.md",
  group: "Serve real clients:",
};

export function registerKafkaTools({ command, end, io }: Registrar): void {
  command(
    "kafka [tool] [words...]",
    "run Kafka's command-line tools against a served or real cluster",
    [
      "trial kafka topics --bootstrap-server localhost:9092 --create --topic orders",
      "trial kafka console-consumer --bootstrap-server localhost:9092 --topic orders --from-beginning",
      "trial kafka install ~/bin      install kafka-topics, kafka-topics.sh and the rest",
    ],
    KAFKA_LISTING,
  )
    .allowUnknownOption()
    .helpOption(false)
    .action(async (_tool, _words, _options, { args }: { readonly args: readonly string[] }) => {
      const { kafkaCommandLine } = await import("./kafka-command.ts");
      end(await kafkaCommandLine(args, io));
    });

  command(
    "rest",
    "run a Confluent-compatible REST proxy",
    ["trial rest --bootstrap-server localhost:9092", "curl http://localhost:8082/topics"],
    REST_LISTING,
  )
    .requiredOption("--bootstrap-server <servers>", "comma-separated host:port list of brokers")
    .option("--host <address>", "address to listen on", "127.0.0.1")
    .option("--port <number>", "port to listen on, or 0 for any free port", "8082")
    .action(async (options: RestCommandOptions) => {
      const { restCommandLine } = await import("./rest-command.ts");
      end(await restCommandLine(options, io));
    });
}
