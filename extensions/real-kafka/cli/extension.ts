/** What real Kafka adds to the command. Apart from the flags, everything is imported on demand. */
import type { CampaignCommandOptions } from "../../../src/cli/campaign/campaign-command.ts";
import type { CliExtension } from "../../../src/cli/extension.ts";
import type { Registrar } from "../../../src/cli/registrar.ts";
import { rejectChanges } from "../../../src/cli/request/real-option.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import type { RealCampaignOptions } from "./campaign-part.ts";
import type { ConfirmOptions } from "./confirm-option.ts";
import { registerFlags } from "./flags.ts";
import { registerCompare } from "./register-compare.ts";

export const REAL_KAFKA_CLI: CliExtension = {
  register,
  wrapCommandLine: (argv, io, run) => run(withAttachedJvmOptions(argv), io),
  installBackend: async (wanted, terminal, logs) =>
    (await import("./real-setup.ts")).realBackend(wanted, terminal, logs),
  joinCampaign: async (options, io) =>
    new (await import("./campaign-part.ts")).RealKafkaPart(options, io),
  joinReplay: async (file, { patch }, output) =>
    patch === undefined ? null : (await import("./patched-replay.ts")).patchedReplay(file, output),
};

function register(registrar: Registrar): void {
  const { wrap, end, io } = registrar;
  registerCompare(registrar);
  registerFlags(registrar);
  wrap("campaign", (command, run) => {
    checkCampaignFlags(command.opts());
    return run();
  });
  wrap("replay", async (command, run) => {
    const options = command.opts<ConfirmOptions>();
    if (options.confirm === undefined && options.attempts === undefined) return run();
    const { confirmCommandLine } = await import("./confirm-option.ts");
    end(await confirmCommandLine(command.args[0] as string, options, io));
  });
}

/** Throws UsageError. */
function checkCampaignFlags(options: CampaignCommandOptions & RealCampaignOptions): void {
  if (options.firstDifference === true && !(options.real && options.patch))
    throw new UsageError("--first-difference: needs --real and --patch");
  if ((options.with ?? []).length === 0) return;
  if (options.real !== undefined || options.confirm === true)
    throw new UsageError("--with: a comparison of settings runs on the model only, without --real");
  rejectChanges(options, "needs --real, and cannot be combined with --with");
}

/** Otherwise the program would take a value such as `-verbose:gc` for its own `-v`. */
function withAttachedJvmOptions(argv: readonly string[]): string[] {
  const words: string[] = [];
  for (const word of argv)
    words.push(words.at(-1) === "--jvm-option" ? `${words.pop()}=${word}` : word);
  return words;
}
