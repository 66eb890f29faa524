/** Turns a project's databases into entries of `services`. */
import { isDeepStrictEqual } from "node:util";
import {
  nameOfService,
  SERVICES,
  type ServiceKind,
} from "../../../src/scenario/applications/services-schema.ts";
import { type Address, databaseAt } from "../host/missing-neighbors.ts";
import { addressesOf, type ComposeService } from "./compose.ts";
import { type Json, listOf, type ProjectFiles } from "./project-files.ts";
import { schemaFiles } from "./schema-files.ts";
import { dependenciesOf, type Survey } from "./survey.ts";

export interface Database {
  readonly kind: ServiceKind;
  readonly service: ComposeService | undefined;
}

const DRIVERS: { readonly [kind in ServiceKind]: RegExp } = {
  postgres: /postgres|psycopg|asyncpg|"pg"|jackc\/pgx|lib\/pq/,
  redis: /redis|jedis|lettuce/,
  mongodb: /mongo|\bmotor\b/,
  mysql: /mysql/,
  mariadb: /mariadb|mysql/,
};

/** The tag of another image, such as TimescaleDB's, need not be the database's version. */
const IMAGE_VERSION = /(?:^|\/)(?:postgres(?:ql)?|redis|mongo(?:db)?|mysql|mariadb):(\d+)/;

function databasesIn(
  compose: readonly ComposeService[],
): (Database & { readonly service: ComposeService })[] {
  return compose.flatMap((service) => {
    // The name of an image that the project builds says nothing about what it runs.
    const builder = compose.find((other) => other.build !== null && other.image === service.image);
    const image = (service.build ?? builder?.build)?.base ?? service.image;
    const kind = databaseAt({ host: image, port: 0 });
    return kind === undefined || /express|exporter|insight|commander/.test(image)
      ? []
      : { kind, service };
  });
}

/** The database that an application expects at this address, if any. */
export function databaseOf(
  compose: readonly ComposeService[],
  address: Address,
): Database | undefined {
  const all = databasesIn(compose);
  const known =
    all.find(({ service }) => service.hostNames.includes(address.host)) ??
    all.find(({ service }) => service.ports.has(address.port));
  const kind = databaseAt(address);
  return known ?? (kind && { kind, service: all.find((one) => one.kind === kind)?.service });
}

/** The port that a database listens on inside its container. */
function portOf({ kind, service }: Database): number {
  const { port: usual } = SERVICES[kind];
  const targets = [...(service?.ports.values() ?? [])];
  return targets.includes(usual) ? usual : (targets[0] ?? usual);
}

/** The databases that Compose starts together with this one, on the same port. */
function siblingsOf(
  compose: readonly ComposeService[],
  database: Database,
): ReturnType<typeof databasesIn> {
  return databasesIn(compose).filter(
    (other) =>
      other.service !== database.service &&
      other.service.isActive &&
      other.service.file === database.service?.file &&
      portOf(other) === portOf(database),
  );
}

/** Changes `services` so that the database is at this address. Returns its entry, or null if nothing changed. */
export function provideDatabase(
  { files, compose }: Survey,
  services: Json[],
  database: Database,
  address: Address,
): Json | null {
  const { kind, service } = database;
  const add = (wanted: Database, at: Address): Json | null => {
    const entry = serviceEntry(wanted, at, services, files);
    if (entry !== null) services.push(entry);
    return entry;
  };
  const port = portOf(database);
  if (service === undefined || (address.port !== port && !service.ports.has(address.port)))
    return add(database, address);
  const siblings = siblingsOf(compose, database);
  const isEntryOf = ({ hostNames }: ComposeService, entry: Json): boolean =>
    [entry["name"] ?? kind, ...listOf(entry["aliases"])].some((name) =>
      hostNames.includes(String(name)),
    );
  const index = services.findIndex(
    (entry) =>
      kind in entry &&
      (entry["port"] ?? SERVICES[kind].port) === port &&
      (siblings.length === 0 || isEntryOf(service, entry)),
  );
  const listed = services[index];
  if (listed !== undefined) {
    const entry = { ...addressesOf(service, String(listed["name"] ?? kind)), ...listed };
    services[index] = entry;
    return isDeepStrictEqual(entry, listed) ? null : entry;
  }
  // Outside Compose, a service's name may stand for the host, and then comes with the published port.
  const isPublished = address.port !== port;
  if (isPublished && service.hostNames.includes(address.host)) return add(database, address);
  const entry = add(database, {
    host: siblings.length > 0 ? service.name : isPublished ? "" : address.host,
    port,
  });
  // An unknown host name is resolved by port, so a missing sibling would silently share this server.
  for (const other of siblings)
    if (!services.some((known) => isEntryOf(other.service, known)))
      add(other, { host: other.service.name, port });
  return entry;
}

/** Returns null if `services` already has that database. */
function serviceEntry(
  { kind, service }: Database,
  { host, port }: Address,
  services: readonly Json[],
  files: ProjectFiles,
): Json | null {
  const { version, port: usual, runsSql } = SERVICES[kind];
  const isHost = /^[a-z]([a-z0-9-]*[a-z])?$/.test(host) && host !== "localhost";
  const isKnown = (one: Json): boolean =>
    (one["port"] ?? usual) === port && kind in one && (!isHost || (one["name"] ?? kind) === host);
  const isStated = service !== undefined && port === portOf({ kind, service });
  if (!isStated && services.some(isKnown)) return null;
  const spare = services.some((one) => kind in one)
    ? `${kind}-${String.fromCharCode(97 + services.length)}`
    : undefined;
  const database = service?.env["MYSQL_DATABASE"] ?? service?.env["MARIADB_DATABASE"];
  const mounted = service?.initScripts ?? [];
  const hasTables = mounted.some((path) => /create\s+table/i.test(files.text(path)));
  // Postgres copies the result into each database, but MySQL has to be told which one to use.
  const canTakeSchema =
    !hasTables && (kind === "postgres" ? mounted.length === 0 : database !== undefined);
  const scripts = [...mounted, ...(canTakeSchema ? schemaFiles(files) : [])];
  const init = runsSql ? scripts.map((path) => `./${path}`) : [];
  const isFree = services.every((one) => nameOfService(one) !== host);
  const name = isHost && isFree ? host : (spare ?? kind);
  return {
    [kind]: IMAGE_VERSION.exec(service?.build?.base ?? service?.image ?? "")?.[1] ?? version,
    name: name === kind ? undefined : name,
    port: port === usual ? undefined : port,
    ...(isStated && addressesOf(service, name)),
    init: init.length === 0 ? undefined : init,
    database: init.length === 0 ? undefined : database,
  };
}

/** The Compose databases that an application has a driver for. Those of other files may be alternatives. */
export function evidentDatabases(survey: Survey): Json[] {
  const { files, compose, applications } = survey;
  const dependencies = applications
    .map(({ module }) => dependenciesOf(files, module.folder))
    .join("\n");
  const all = databasesIn(compose);
  const services: Json[] = [];
  for (const database of all) {
    const { kind, service } = database;
    const port = portOf(database);
    const isEvident =
      DRIVERS[kind].test(dependencies) &&
      service.isActive &&
      all.every((other) => other.service.file === service.file || portOf(other) !== port);
    if (isEvident) provideDatabase(survey, services, database, { host: service.name, port });
  }
  return services;
}
