/** Describes how the turns of two runs of a program differ, although both had the same seed and input. */
import type { Message } from "../protocol.ts";

const LONGEST_QUOTE = 60;

const isSame = (a: Message, b: Message | undefined): boolean =>
  a.kind === b?.kind && a.number === b.number && a.body.equals(b.body);

function describe({ kind, number, body }: Message): string {
  if (kind === "P") return `printed ${JSON.stringify(body.toString().slice(0, LONGEST_QUOTE))}`;
  if (kind === "W") return `sent ${body.length} bytes`;
  if (kind === "C") return `connected to ${body.toString().replace(" ", ":")}`;
  if (kind === "Y") return `used ${body}`;
  if (kind === "E") return `exited with code ${number}`;
  if (kind === "I") return number < 0 ? "waited for input" : `waited until ${number / 1e9} s`;
  return kind === "F" ? "synced a file" : "used a socket";
}

/** Returns null if they are the same. Each turn has exactly one last message, so neither is a prefix. */
export function differenceOf(first: readonly Message[], second: readonly Message[]): string | null {
  const index = first.findIndex((message, i) => !isSame(message, second[i]));
  if (index < 0) return null;
  const [one, other] = [first[index], second[index]].map((message) => describe(message as Message));
  return one === other
    ? `both ${one}, with different contents`
    : `one ${one}, and the other ${other}`;
}
