/** Converts a YAML value to the text that Compose gives to a container. */
import { type Tree, textAt } from "../text/tree.ts";

const INTEGER = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|0|[1-9]\d*)$/i;
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;

/** Compose parses an unquoted number and prints it again, so `010` is 8, `1.10` is 1.1 and `1_000` is 1000. */
export function composeText(tree: Tree): string | undefined {
  const numeral = tree.numeral?.replaceAll("_", "") ?? "";
  const [, sign, digits] = INTEGER.exec(numeral) ?? [];
  if (digits !== undefined) {
    const magnitude = BigInt(digits.replace(/^0(?=\d)/, "0o"));
    return `${sign === "-" ? -magnitude : magnitude}`;
  }
  return FLOAT.test(numeral) ? printedByGo(Number(numeral)) : textAt(tree);
}

/** Go uses an exponent of at least two digits for very small and for large numbers. */
function printedByGo(number: number): string {
  const [mantissa, power] = number.toExponential().split("e");
  const exponent = Number(power);
  if (exponent >= -4 && exponent < 6) return `${number}`;
  return `${mantissa}e${exponent < 0 ? "-" : "+"}${`${Math.abs(exponent)}`.padStart(2, "0")}`;
}
