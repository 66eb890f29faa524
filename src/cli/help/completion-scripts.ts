/**
 * Generates completion scripts for bash, zsh and fish. They embed all values, so pressing Tab
 * starts no process.
 */

export interface CompletedOption {
  /** The long flag, such as `--seed`. */
  readonly flag: string;
  readonly description: string;
  readonly value: "none" | "text" | "file" | "words";
  /** The option's possible values. */
  readonly words: readonly string[];
}

export interface CompletedCommand {
  readonly name: string;
  readonly description: string;
  readonly options: readonly CompletedOption[];
  /** The possible arguments, in addition to files. */
  readonly words: readonly string[];
}

export const SHELLS = ["bash", "zsh", "fish"] as const;
export type Shell = (typeof SHELLS)[number];

export function completionScript(shell: Shell, commands: readonly CompletedCommand[]): string {
  const scripts = { bash, zsh, fish };
  return `${scripts[shell](commands).join("\n")}\n`;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Merges options that take a value across commands, combining their possible values. */
function byValue(commands: readonly CompletedCommand[]): ReadonlyMap<string, CompletedOption> {
  const found = new Map<string, CompletedOption>();
  for (const option of commands.flatMap(({ options }) => options)) {
    if (option.value === "none") continue;
    const words = new Set([...(found.get(option.flag)?.words ?? []), ...option.words]);
    found.set(option.flag, { ...option, words: [...words] });
  }
  return found;
}

function bash(commands: readonly CompletedCommand[]): string[] {
  const list = (words: readonly string[]) => quoted(words.join(" "));
  const values = [...byValue(commands).values()].map(({ flag, value, words }) => {
    const then = value === "words" ? `words=${list(words)}` : "return";
    return `    ${flag}) ${then} ;;`;
  });
  const own = commands.map(({ name, options, words }) => {
    const flags = list([...options.map(({ flag }) => flag), "--help"]);
    return `      ${name}) if [[ $cur == -* ]]; then words=${flags}; else words=${list(words)}; fi ;;`;
  });
  return [
    "# source <(trial completion bash)",
    "_trial() {",
    `  local cur="\${COMP_WORDS[COMP_CWORD]}" prev="\${COMP_WORDS[COMP_CWORD-1]}" words=''`,
    "  COMPREPLY=()",
    `  if [ "$COMP_CWORD" -eq 1 ]; then words=${list(commands.map(({ name }) => name))}`,
    '  else case "$prev" in',
    ...values,
    `    *) case "\${COMP_WORDS[1]}" in`,
    ...own,
    "    esac ;;",
    "  esac; fi",
    `  COMPREPLY=($(compgen -W "$words" -- "$cur"))`,
    "}",
    "complete -o default -F _trial trial",
  ];
}

function zsh(commands: readonly CompletedCommand[]): string[] {
  const described = (pairs: readonly (readonly [string, string])[]) =>
    `(${pairs.map(([name, description]) => quoted(`${name}:${description}`)).join(" ")})`;
  const values = [...byValue(commands).values()].map(({ flag, value, words }) => {
    const then =
      value === "words"
        ? `compadd -- ${words.map(quoted).join(" ")}`
        : value === "file"
          ? "_files"
          : ":";
    return `    ${flag}) ${then}; return ;;`;
  });
  const own = commands.flatMap(({ name, options, words }) => [
    `    ${name})`,
    `      options=${described(options.map(({ flag, description }) => [flag, description] as const))}`,
    `      names=(${words.map(quoted).join(" ")}) ;;`,
  ]);
  return [
    "#compdef trial",
    "# source <(trial completion zsh), after compinit",
    "_trial() {",
    "  local -a commands options names",
    "  if (( CURRENT == 2 )); then",
    `    commands=${described(commands.map(({ name, description }) => [name, description] as const))}`,
    "    _describe command commands",
    "    return",
    "  fi",
    `  case "\${words[CURRENT - 1]}" in`,
    ...values,
    "  esac",
    `  case "\${words[2]}" in`,
    ...own,
    "  esac",
    '  if [[ "$PREFIX" == -* ]]; then _describe -o option options',
    "  else compadd -- $names; _files; fi",
    "}",
    "compdef _trial trial",
  ];
}

function fish(commands: readonly CompletedCommand[]): string[] {
  const lines = [
    "# trial completion fish | source",
    "complete -c trial -n __fish_use_subcommand -f",
  ];
  for (const { name, description, options, words } of commands) {
    lines.push(`complete -c trial -n __fish_use_subcommand -a ${name} -d ${quoted(description)}`);
    const here = `complete -c trial -n '__fish_seen_subcommand_from ${name}'`;
    if (words.length > 0) lines.push(`${here} -a ${quoted(words.join(" "))}`);
    for (const { flag, value, words: values, description: what } of options) {
      const takes = {
        none: "",
        text: " -x",
        file: " -r -F",
        words: ` -x -a ${quoted(values.join(" "))}`,
      };
      lines.push(`${here} -l ${flag.slice(2)}${takes[value]} -d ${quoted(what)}`);
    }
  }
  return lines;
}
