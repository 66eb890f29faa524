/** Registers the commands that serve a cluster, and replays what its clients sent. */
import type { CliExtension } from "../../../src/cli/extension.ts";
import { recordedClients } from "../server/recorded-trial.ts";
import { registerKafkaTools } from "./kafka-commands.ts";
import { registerServing } from "./serve-commands.ts";

export const SERVE_CLI: CliExtension = {
  register(registrar) {
    registerServing(registrar);
    registerKafkaTools(registrar);
  },
  completeRecording: recordedClients,
};
