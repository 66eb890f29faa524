/** Makes a producer or a consumer of each file that configures one, so that no file hides another. */

import { CONSUMER_DEFAULTS } from "../../../src/model/clients/config.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import {
  type LibraryName,
  libraryDefaults,
  librarySyntax,
  MERGED_NOTE,
  withShortMessageTimeout,
} from "../clients/client-libraries.ts";
import { type Disk, readSource } from "../sources.ts";
import type { Reading } from "./readings.ts";
import { type Defined, emptied } from "./readings.ts";

export type ClientRole = "producers" | "consumers";

export interface DescribedClient extends Defined {
  /** The file that configures it, if there is one. */
  readonly file: string | undefined;
  /** Its channel or binding in that file. */
  readonly channel?: string | undefined;
  /** True if its file has too little to show that it configures the library that it is taken for. */
  readonly isGuess?: boolean;
}

/** Reads a source again for each of its channels, bindings and applications, so that none hides another. */
export function splitClients(reading: Reading, disk: Disk): Reading[] {
  const { source, clients = [], overrides, notes } = reading;
  if (clients.every(({ line, channel }) => !channel && line === clients[0]?.line)) return [reading];
  const parts = clients.map((client): Reading => {
    const own = readSource(source, { ...disk, context: { ...disk.context, client } }, true);
    const isOwn = (key: string): boolean => key.startsWith(client.role);
    return {
      ...emptied(reading),
      channel: client.channel,
      syntax: { [client.role]: own.syntax[client.role] },
      overrides: own.overrides.filter(({ key }) => isOwn(key)),
      notes: own.notes.filter(({ unknown }) => unknown?.keys.some(isOwn)),
    };
  });
  const moved = new Set(parts.flatMap((one) => one.notes.map(({ warning }) => warning)));
  const rest = {
    ...reading,
    overrides: overrides.filter(({ key }) => !/^(producers|consumers)\[/.test(key)),
    notes: notes.filter(
      ({ name, warning, why }) =>
        name !== MERGED_NOTE && !moved.has(warning) && !why?.startsWith("overridden by line"),
    ),
  };
  return [rest, ...parts];
}

/** Returns at least one client. `library` supplies the defaults of those whose files imply no other. */
export function clientsIn(
  readings: readonly Reading[],
  role: ClientRole,
  library: LibraryName | undefined,
): DescribedClient[] {
  const isOwn = ({ key }: Override): boolean => key.startsWith(`${role}[`);
  const owner = role === "producers" ? "producer" : "consumer";
  const described = readings
    .map(({ overrides, syntax, library: match, channel }) => ({
      channel,
      file: overrides.find(isOwn)?.from ?? "",
      origins: overrides.filter(isOwn),
      syntax: syntax[owner] ?? {},
      isGuess: match?.isGuess === true,
    }))
    .filter(({ origins }) => origins.length > 0)
    .sort((a, b) => Number(a.file > b.file) - Number(a.file < b.file));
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
      origins: [
        ...withShortMessageTimeout(origins, library),
        ...libraryDefaults(library, "--client", isIdempotent).filter(isOwn),
      ],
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
