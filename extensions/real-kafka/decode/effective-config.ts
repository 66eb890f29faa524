/** Decodes the settings that the probe reads from a server's KafkaConfig. */

export interface EffectiveSetting {
  /** A password's value is not reported. */
  readonly type: "string" | "boolean" | "integer" | "double" | "list" | "password";
  readonly value: string;
}

/** Every setting that the release defines, before any dynamic change. */
export interface EffectiveConfig {
  readonly kind: "config";
  readonly settings: ReadonlyMap<string, EffectiveSetting>;
}

/** A tab precedes each setting's name, type and value. */
export function configOf(line: string): EffectiveConfig {
  const settings = new Map<string, EffectiveSetting>();
  for (const entry of line.split("\t").slice(1)) {
    const [name = "", type, ...words] = entry.split(" ");
    const text = words.join(" ");
    const value = type === "double" ? doubleOf(BigInt(text)) : text;
    settings.set(name, { type: type as EffectiveSetting["type"], value });
  }
  return { kind: "config", settings };
}

function doubleOf(bits: bigint): string {
  return String(new Float64Array(BigInt64Array.of(bits).buffer)[0]);
}
