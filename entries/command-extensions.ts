/** The extensions that the command passes to the core. Their order is that of the help. */
import { Option } from "commander";
import { AUDIT_CLI } from "../extensions/audit/cli/extension.ts";
import { REAL_KAFKA_CLI } from "../extensions/real-kafka/cli/extension.ts";
import { RUNTIME_CLI } from "../extensions/runtime/cli/extension.ts";
import { SERVE_CLI } from "../extensions/serve/cli/extension.ts";
import { SERVICES_CLI } from "../extensions/services/cli/extension.ts";
import { SETTINGS_FILES_CLI } from "../extensions/settings-files/cli/extension.ts";
import type { CliExtension } from "../src/cli/extension.ts";
import { JSON_HELP, type Listing, type Registrar } from "../src/cli/registrar.ts";
import type { DoctorOptions } from "./doctor-command.ts";
import { EXTENSIONS } from "./extensions.ts";

export const COMMAND_EXTENSIONS: readonly CliExtension[] = [
  ...EXTENSIONS,
  RUNTIME_CLI,
  SETTINGS_FILES_CLI,
  REAL_KAFKA_CLI,
  AUDIT_CLI,
  SERVICES_CLI,
  SERVE_CLI,
  { register: registerDoctor },
];

const DOCTOR_LISTING: Listing = {
  details:
    "Lists which kinds of trial this machine can run, and what you would have to install for the others.",
  page: "platforms.md",
  group: "Help:",
};

/** This command lists what all the extensions need, so it belongs to none of them. */
function registerDoctor({ command, end, io }: Registrar): void {
  command(
    "doctor",
    "list what this machine can run, and what the rest needs",
    ["trial doctor", "trial --container doctor"],
    DOCTOR_LISTING,
  )
    .option("--json", JSON_HELP)
    .addOption(new Option("--prebuild", "compile the runtimes into the package").hideHelp())
    .action(async (options: DoctorOptions) => {
      const { doctorCommandLine } = await import("./doctor-command.ts");
      end(doctorCommandLine(options, io));
    });
}
