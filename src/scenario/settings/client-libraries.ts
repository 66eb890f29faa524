/** Accounts for client libraries whose rules and defaults differ from those of the Java client. */
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import type { Override } from "../overrides.ts";
import { LIBRDKAFKA_ONLY } from "./kafka-keys.ts";
import type { Placed } from "./owners.ts";
import { type SettingNote, warningNote } from "./read-settings.ts";

const PRODUCER = "producers[*].config.";
/** librdkafka's default, which is also the highest among the Java client's releases. */
const LINGER_MS = 5;

/** Defaults that change a result and differ from the Java client's. */
const DEFAULTS = {
  librdkafka: {
    producer: { "enable.idempotence": false, "delivery.timeout.ms": 300_000 },
    consumer: { "isolation.level": "read_committed" },
  },
  Spring: { producer: {}, consumer: { "enable.auto.commit": false } },
} as const;

function libraryOf(entries: readonly Placed[], paths: readonly string[]) {
  if (paths.some((path) => /^spring\.(kafka|cloud\.stream)\./.test(path))) return "Spring";
  const isOwn = ({ name, place }: Placed) => place !== "broker" && LIBRDKAFKA_ONLY.includes(name);
  return entries.some(isOwn) ? "librdkafka" : null;
}

/** Names the library's defaults that the file relies on. The simulated clients use Java's. */
export function libraryNotes(
  entries: readonly Placed[],
  paths: readonly string[],
  overrides: readonly Override[],
  file: string,
): SettingNote[] {
  const library = libraryOf(entries, paths);
  if (library === null) return [];
  const missing = (["producer", "consumer"] as const).flatMap((client) => {
    if (!entries.some(({ place }) => place === client)) return [];
    return Object.entries(DEFAULTS[library][client])
      .filter(([key]) => !overrides.some((one) => one.key === `${client}s[*].config.${key}`))
      .map(([key, value]) => `${key}=${value}`);
  });
  if (missing.length === 0) return [];
  const warning = `${library}'s defaults are not applied. To match them, add to ${file}: ${missing.join(", ")}`;
  return [warningNote(library, warning)];
}

/**
 * librdkafka allows a `message.timeout.ms` below the request timeout, which the Java client
 * rejects. Shortening the request timeout makes sends fail at the same time.
 */
export function withShortMessageTimeout(overrides: readonly Override[]): Override[] {
  const find = (key: string) => overrides.findLast((one) => one.key === PRODUCER + key);
  const total = find("delivery.timeout.ms");
  if (total === undefined || !/^message.timeout.ms$/i.test(total.name ?? "")) return [...overrides];
  // 0 means no limit.
  if (total.value === "0") return [...overrides, { ...total, value: "2147483647" }];
  const left = Number(total.value) - Number(find("linger.ms")?.value ?? LINGER_MS);
  const request = find("request.timeout.ms")?.value ?? PRODUCER_DEFAULTS["request.timeout.ms"];
  if (!(left > 0 && left < Number(request))) return [...overrides];
  return [...overrides, { ...total, key: `${PRODUCER}request.timeout.ms`, value: String(left) }];
}
