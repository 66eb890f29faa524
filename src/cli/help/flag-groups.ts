/** Puts the flags that have a heading of their own after the others. */
import type { Command, Option } from "commander";

/** Call this when the command has all its flags. */
export function groupFlags(command: Command): void {
  const headings = [undefined, ...command.options.map((option) => option.helpGroupHeading)];
  const rank = (option: Option): number => headings.indexOf(option.helpGroupHeading);
  // Commander prints the headings in the order of their first flags.
  (command.options as Option[]).sort((a, b) => rank(a) - rank(b));
}
