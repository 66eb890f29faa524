/** Registers `trial init`, and the flags and rows for services and client libraries. */
import { Option } from "commander";
import type { CliExtension } from "../../../src/cli/extension.ts";
import type { Listing, Registrar } from "../../../src/cli/registrar.ts";
import { saveProjectScenario } from "./write-option.ts";

export const SERVICES_CLI: CliExtension = {
  register,
  joinRun: saveProjectScenario,
  joinCampaign: async () => (await import("./campaign-part.ts")).SERVICES_PART,
  joinReplay: async (file, _flags, output) =>
    (await import("./host-changes.ts")).hostChangesPart(file, output),
};

const HEADING = "Your services and client libraries:";

const INIT_LISTING: Listing = {
  details:
    "Looks at a Maven, Gradle, npm, Python or Go project, and writes a trial.yaml with its applications, their databases and some faults. It builds and runs nothing.",
  takes: ["The project's folder. The default is the current one"],
  page: "your-project.md",
  group: "Your own system:",
};

function register({ command, flags, end, io }: Registrar): void {
  command(
    "init [folder]",
    "write a commented trial.yaml for the project in a folder",
    ["trial init", "trial init services/orders"],
    INIT_LISTING,
  ).action(async (folder = ".") => {
    const { initCommandLine } = await import("./init-command.ts");
    end(initCommandLine(folder, io));
  });
  flags(["run", "campaign", "odds", "shrink", "view", "explain", "audit"], HEADING, () => [
    new Option(
      "--clients <library>",
      "run the workloads on java, librdkafka or franz-go (optionally @VERSION), or on your driver",
    ),
  ]);
  flags(["run"], HEADING, () => [
    new Option("--write", "for a project's folder: save the inferred scenario in it as trial.yaml"),
  ]);
}
