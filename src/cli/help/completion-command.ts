/** `trial completion`: prints a shell completion script for commands, options and names. */
import type { Command, Option } from "commander";
import { SEARCH_NAMES } from "../../campaign/variants/searches.ts";
import { MODES } from "../../scenario/cluster/mode.ts";
import { suggestion } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { LISTED, NAMED } from "../request/names.ts";
import { shippedStories } from "../validate/story-files.ts";
import {
  type CompletedCommand,
  type CompletedOption,
  completionScript,
  SHELLS,
} from "./completion-scripts.ts";

export function completionCommandLine(shell: string, program: Command, io: Io): ExitCode {
  const known = SHELLS.find((one) => one === shell);
  if (known === undefined) {
    throw new UsageError(`no completion for "${shell}".${suggestion(shell, SHELLS)}`);
  }
  const words = completionNames(io.cwd);
  const commands = program.commands.map((command) => completed(command, words));
  io.out(completionScript(known, commands));
  return ExitCode.HELD;
}

type Words = { readonly [of: string]: readonly string[] | undefined };

/** Returns the possible values, by argument or option name. */
function completionNames(cwd: string): Words {
  const names = (section: string) =>
    (NAMED[section]?.(cwd) ?? []).map(({ name }) => name).filter((name) => !/\s/.test(name));
  const scenarios = names("scenarios");
  const variants = names("variants");
  return {
    scenario: scenarios,
    trial: scenarios,
    "file-or-scenario": scenarios,
    story: shippedStories().map(({ name }) => name.replace(/^\d+-/, "")),
    section: Object.keys(LISTED),
    what: ["clauses", "claims", "invariants", "variants", "errors"].flatMap(names),
    claim: names("claims"),
    shell: SHELLS,
    variant: variants,
    id: variants,
    check: names("invariants"),
    clause: names("clauses"),
    log: ["short", "full"],
    "fail-on": ["known-bug", "loss", "duplicate", "reorder", "skip", "reprocessed", "unavailable"],
    search: SEARCH_NAMES,
    mode: MODES,
    "sub-via": ["assign", "subscribe"],
    isolation: ["read_committed", "read_uncommitted"],
  };
}

/** Options whose value is a file. */
const FILES = ["config", "out", "report", "history", "junit", "resume", "write"];

function completed(command: Command, words: Words): CompletedCommand {
  const [argument] = command.registeredArguments;
  const options = command.options
    .filter(({ hidden }) => !hidden)
    .flatMap((option) =>
      option.long == null ? [] : [completedOption(option, option.long, words)],
    );
  const name = command.name();
  return {
    name,
    description: command.summary(),
    options,
    words: words[argument?.name() ?? ""] ?? [],
  };
}

function completedOption(option: Option, flag: string, words: Words): CompletedOption {
  const name = flag.slice(2);
  const values = words[name] ?? [];
  const value =
    !option.required && !option.optional
      ? "none"
      : values.length > 0
        ? "words"
        : FILES.includes(name)
          ? "file"
          : "text";
  return { flag, description: option.description, value, words: value === "words" ? values : [] };
}
