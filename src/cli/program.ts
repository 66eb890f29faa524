/** Builds the commands that the core and the extensions register. */
import { Command } from "commander";
import type { ExitCode } from "./exit-code.ts";
import { COMMAND_DETAILS, type CommandDetails } from "./help/command-details.ts";
import type { Io } from "./io.ts";
import { examplesText, type Registrar } from "./registrar.ts";

type Action = Parameters<Command["action"]>[0];

/** A command that keeps its details for the reference, and its action for extensions to wrap. */
export class TrialCommand extends Command {
  details: CommandDetails | undefined;
  #action: Action = () => {};

  override createCommand(name?: string): TrialCommand {
    return new TrialCommand(name);
  }

  override action(action: Action): this {
    this.#action = action;
    return super.action(action);
  }

  wrap(wrapper: (command: Command, run: () => Promise<void>) => Promise<void>): void {
    const former = this.#action;
    this.action((...args: unknown[]) => wrapper(this, async () => former.apply(this, args)));
  }

  /** The list of all commands shows only the summary, and the command's own help shows the details. */
  describe(summary: string, details: CommandDetails | undefined): this {
    this.details = details;
    for (const [i, argument] of this.registeredArguments.entries())
      argument.description = details?.takes?.[i] ?? "";
    return this.summary(summary).description(details?.details ?? summary);
  }
}

export function registrarOf(
  program: TrialCommand,
  io: Io,
  end: (code: ExitCode) => void,
): Registrar {
  const commands = program.commands as TrialCommand[];
  const named = (name: string): TrialCommand => {
    const command = commands.find((other) => other.name() === name);
    if (command === undefined) throw new Error(`no command "${name}" has been registered`);
    return command;
  };
  return {
    program,
    io,
    end,
    command(usage, summary, examples, listing) {
      const command = program.command(usage);
      if (listing !== undefined) command.helpGroup(listing.group);
      if (listing?.before !== undefined)
        commands.splice(commands.indexOf(named(listing.before)), 0, ...commands.splice(-1));
      return command
        .describe(summary, listing ?? COMMAND_DETAILS[command.name()])
        .helpOption("-h, --help", "print help")
        .addHelpText("before", examplesText(examples));
    },
    flags(names, heading, create) {
      for (const command of names.map(named))
        for (const option of create()) command.addOption(option.helpGroup(heading));
    },
    wrap: (name, action) => named(name).wrap(action),
  };
}
