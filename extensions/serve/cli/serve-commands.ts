/** Registers the commands that serve a cluster to real clients. */
import { allowKnownBugsOption } from "../../../src/cli/known-bugs-option.ts";
import {
  CONFIG_HELP,
  KAFKA_HELP,
  type Listing,
  MODE_HELP,
  type Registrar,
  repeated,
  SET_HELP,
  VARIANT_HELP,
} from "../../../src/cli/registrar.ts";
import type { FaultCommandOptions, ServeCommandOptions } from "./serve-command.ts";

const CONTROL_PORT = "9190";

const SERVE_LISTING: Listing = {
  details:
    "Starts a simulated cluster that speaks Kafka's protocol, with one port per broker, so that your own clients can connect to it. Ctrl-C heals the cluster and checks it like any other trial.",
  takes: [
    "The name of a shipped scenario, or the path of a scenario file. The default is three healthy brokers",
  ],
  page: "your-clients.md",
  group: "Serve real clients:",
};

const FAULT_LISTING: Listing = {
  details: "Injects one fault into a cluster that trial serve is running.",
  takes: ["A kind of fault and its target, or a fault in the YAML notation of scenarios"],
  page: "your-clients.md",
  group: "Serve real clients:",
};

export function registerServing({ command, end, io }: Registrar): void {
  command(
    "serve [scenario]",
    "serve a simulated cluster to real clients (default: no faults)",
    [
      "trial serve",
      "trial serve leader-crash --seed 7",
      "trial serve --config server.properties --port 0",
    ],
    SERVE_LISTING,
  )
    .option("--seed <seed>", "the seed, which is a number or any text (default: random)")
    .option("--kafka <release>", KAFKA_HELP)
    .option("--mode <mode>", MODE_HELP)
    .addOption(repeated("--set <key=value>", SET_HELP))
    .addOption(repeated("--config <file>", CONFIG_HELP))
    .option("--variant <name>", VARIANT_HELP)
    .addOption(allowKnownBugsOption())
    .option("--host <address>", "the address to listen on", "127.0.0.1")
    .option(
      "--advertised-host <name>",
      "the address that clients connect to (default: the value of --host)",
    )
    .option(
      "--port <numbers>",
      "the first broker's port, or one per broker (9092,9095), or 0 for free ports",
      "9092",
    )
    .addOption(
      repeated(
        "--user <name:password>",
        "require SASL authentication and add this user; may be repeated",
      ),
    )
    .option("--sasl-port <numbers>", "require SASL on these ports only, and leave --port open")
    .option(
      "--control-port <number>",
      "the port of the control API that trial fault uses",
      CONTROL_PORT,
    )
    .action(async (scenario: string | undefined, options: ServeCommandOptions) => {
      const { serveCommandLine } = await import("./serve-command.ts");
      end(await serveCommandLine(scenario, options, io));
    });

  command(
    "fault <fault>",
    "inject a fault into a served cluster",
    ['trial fault "kill leader(orders-0)" --for 10s', 'trial fault "partition b1" --for 5s'],
    FAULT_LISTING,
  )
    .option("--for <duration>", "how long the fault lasts (default: depends on the kind)")
    .option(
      "--control <url>",
      "the URL of the cluster's control API",
      `http://127.0.0.1:${CONTROL_PORT}`,
    )
    .action(async (fault: string, options: FaultCommandOptions) => {
      const { faultCommandLine } = await import("./serve-command.ts");
      end(await faultCommandLine(fault, options, io));
    });
}
