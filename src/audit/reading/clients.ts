/** Makes a producer or a consumer of each file that configures one, so that no file hides another. */
import { CONSUMER_DEFAULTS } from "../../model/clients/config.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import {
  type LibraryName,
  libraryDefaults,
  librarySyntax,
} from "../../scenario/settings/clients/client-libraries.ts";
import type { Client } from "../system.ts";
import type { Reading } from "./readings.ts";

export type ClientRole = "producers" | "consumers";
export type DescribedClient = Omit<Client<unknown>, "fields">;

/** Returns at least one client. `library` supplies the defaults of those whose files imply no other. */
export function clientsIn(
  readings: readonly Reading[],
  role: ClientRole,
  library: LibraryName | undefined,
): DescribedClient[] {
  const isOwn = ({ key }: Override): boolean => key.startsWith(`${role}[`);
  const owner = role === "producers" ? "producer" : "consumer";
  const described = readings
    .map(({ overrides, syntax, library: match }) => ({
      file: overrides.find(isOwn)?.from ?? "",
      origins: overrides.filter(isOwn),
      syntax: syntax[owner] ?? {},
      isGuess: match?.isGuess === true,
    }))
    .filter(({ origins }) => origins.length > 0)
    .sort((a, b) => (a.file < b.file ? -1 : 1));
  const clients: DescribedClient[] =
    described.length > 0 ? described : [{ file: undefined, origins: [], syntax: {} }];
  return clients.map((client) => {
    const origins = client.origins.filter(({ isDefault }) => !(isDefault && client.isGuess));
    if (library === undefined || origins.some(({ isDefault }) => isDefault)) return client;
    const isIdempotent = origins.some(
      ({ key, value }) => key.endsWith("enable.idempotence") && value === "true",
    );
    return {
      file: client.file,
      origins: [...origins, ...libraryDefaults(library, "--client", isIdempotent).filter(isOwn)],
      syntax: librarySyntax(library),
    };
  });
}

/** Returns the overrides that give each client its own entry in a scenario. */
export function overridesOf(clients: readonly DescribedClient[]): Override[] {
  return clients.flatMap(({ origins }, i) =>
    origins.map((one) => ({ ...one, key: one.key.replace("[*]", `[${i}]`) })),
  );
}

export function groupOf({ origins }: DescribedClient): string {
  return origins.findLast(({ key }) => key.endsWith("config.group.id"))?.value || "app";
}

/**
 * A file holds one member's `group.instance.id`, so each simulated member gets its own. The members also get
 * Java's `auto.offset.reset`, which is not the default of a scenario's consumers.
 */
export function withOwnMembers(
  member: Scenario["consumers"][number],
): Scenario["consumers"][number] {
  const { "group.instance.id": id, "group.id": group, ...own } = member.config;
  const config = { "auto.offset.reset": CONSUMER_DEFAULTS["auto.offset.reset"], ...own };
  return {
    ...member,
    config,
    group: String(group || member.group),
    static: member.static || id !== undefined,
  };
}
