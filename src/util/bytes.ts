/** Reads sizes and rates with a unit, such as `20KB`, `10MiB/s` and `1Gbit/s`. */

export type Amount = { readonly value: number } | { readonly message: string };

const PREFIXES: { readonly [prefix: string]: readonly [decimal: number, binary: number] } = {
  "": [1, 1],
  K: [1e3, 1_024],
  M: [1e6, 1_048_576],
  G: [1e9, 1_073_741_824],
  T: [1e12, 1_099_511_627_776],
  P: [1e15, 1_125_899_906_842_624],
};

const AMOUNT = /^(\d+(?:\.\d+)?)\s*([kmgtp]?)(i?)(b|bytes?|bits?)?(\/s|ps)?$/i;

/** Returns bytes. */
export function readSize(text: string): Amount {
  return readAmount(text, "", "a size in bytes, such as 20000, 20KB or 1MiB");
}

/** Returns bytes per second. */
export function readByteRate(text: string): Amount {
  return readAmount(
    text,
    "/s",
    "a rate in bytes per second, such as 25000000, 25MB/s, 10MiB/s or 1Gbit/s",
  );
}

function readAmount(text: string, per: "" | "/s", expected: string): Amount {
  const [, number, letter = "", binary = "", unit = "", time] = AMOUNT.exec(text.trim()) ?? [];
  const prefix = letter.toUpperCase();
  const isRate = per !== "";
  if (number === undefined || (binary && !prefix) || prefix + unit === "" || (time && !isRate))
    return { message: `expected ${expected}, found "${text}"` };
  // A network's `Mbps` always means bits, but people write `mb` for bytes too.
  const isBits = /^bit/i.test(unit) || (unit === "b" && time === "ps");
  // Kubernetes writes a size as `500Gi`.
  const isQuantity = binary !== "" && !isRate;
  if ((unit === "" && !isQuantity) || (unit === "b" && !isBits)) {
    const bytes = prefix === "" ? ["B"] : [`${prefix}B`, `${prefix}iB`];
    const choices = [...bytes, ...(isRate ? [`${prefix}bit`] : [])].map(
      (name) => number + name + per,
    );
    return { message: `"${text}" is ambiguous: write ${choices.join(" or ")}` };
  }
  if (isRate && time === undefined)
    return { message: `"${text}" is a size: write ${text.trim()}/s` };
  const factor = PREFIXES[prefix]?.[binary ? 1 : 0] as number;
  return { value: Math.round((Number(number) * factor) / (isBits ? 8 : 1)) };
}
