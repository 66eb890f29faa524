/** Lists a program's commands and flags, such as `trial run` and `trial run --seed <>`. */
import type { Command } from "commander";

/** Placeholders lose their names, which may be reworded. */
export function flagsOf(command: Command, name: string = "trial"): string[] {
  const flags = command.options.flatMap(({ short, long, required, optional }) => {
    const value = `${required ? " <>" : ""}${optional ? " []" : ""}`;
    return [short, long].filter(Boolean).map((flag) => `${name} ${flag}${value}`);
  });
  const subcommands = command.commands.flatMap((inner) =>
    flagsOf(inner, `${name} ${inner.name()}`),
  );
  return [name, ...flags, ...subcommands];
}
