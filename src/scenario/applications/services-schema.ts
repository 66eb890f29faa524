/** The schema of `services:`, the databases that run next to a scenario's applications. */

import * as z from "zod";
import { addressFields } from "./address-schema.ts";

/** Each service's default port, a typical version, and what it supports. */
export const SERVICES = {
  postgres: { title: "Postgres", port: 5432, version: "17", runsSql: true, hasStandIn: true },
  redis: { title: "Redis", port: 6379, version: "7", runsSql: false, hasStandIn: true },
  mongodb: { title: "MongoDB", port: 27017, version: "7", runsSql: false, hasStandIn: true },
  mysql: { title: "MySQL", port: 3306, version: "8", runsSql: true, hasStandIn: false },
  mariadb: { title: "MariaDB", port: 3306, version: "10", runsSql: true, hasStandIn: false },
} as const;

export type ServiceKind = keyof typeof SERVICES;
export const SERVICE_KINDS = Object.keys(SERVICES) as ServiceKind[];

const text = () => z.union([z.string(), z.number()]).transform(String);

const version = (kind: ServiceKind) =>
  text()
    .optional()
    .describe(
      `Runs ${SERVICES[kind].title}. The value is the version, such as ${SERVICES[kind].version}`,
    );

const FIELDS = {
  postgres: version("postgres"),
  redis: version("redis"),
  mongodb: version("mongodb"),
  mysql: version("mysql"),
  mariadb: version("mariadb"),
  engine: z
    .enum(["real", "embedded"])
    .optional()
    .describe(
      "Chooses between the installed server (`real`) and the built-in stand-in (`embedded`). The default is the server, if it is installed",
    ),
  port: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .describe("The port that it listens on. The default is the service's standard port"),
  ...addressFields(),
  init: z
    .array(z.string().min(1))
    .optional()
    .describe("SQL files that a new server runs before it accepts connections"),
  user: z
    .string()
    .min(1)
    .optional()
    .describe("An administrator to create before the init scripts run"),
  password: text()
    .pipe(z.string().min(1))
    .optional()
    .describe(
      "The password of `user`. If it is set, the server checks every login, and otherwise any login works",
    ),
  database: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The database in which the `init` scripts run. Without it, databases are created on first use, in Postgres as copies of what `init` made",
    ),
  config: z
    .record(z.string().regex(/^\w[\w.-]*$/), z.union([z.string(), z.number(), z.boolean()]))
    .optional()
    .describe(
      "The real server's settings, such as `synchronous_commit` or `appendfsync`, or MongoDB's parameters",
    ),
  name: z
    .string()
    .regex(
      /^[a-z]([a-z0-9-]*[a-z])?$/,
      "expected lowercase letters, digits and hyphens, ending in a letter",
    )
    .optional()
    .describe(
      "The host name that applications use, which defaults to the kind of service. A second database of the same kind needs one. Faults target its machine by this name followed by 1, as in `postgres1`",
    ),
};

export type ServiceSpec = Readonly<z.output<z.ZodObject<typeof FIELDS>>>;

export function servicesSchema() {
  const kindOf = (one: ServiceSpec) => SERVICES[kindOfService(one)];
  return z
    .array(
      z
        .strictObject(FIELDS)
        .refine((one) => SERVICE_KINDS.filter((kind) => one[kind] !== undefined).length === 1, {
          error: `expected one of ${SERVICE_KINDS.join(", ")} with its version, as in { postgres: 17 }`,
        })
        .refine((one) => one.init === undefined || kindOf(one).runsSql, {
          error:
            "expected init only with postgres, mysql or mariadb; an application can fill other databases",
        })
        .refine((one) => one.database === undefined || one.redis === undefined, {
          error: "expected no database with redis, whose databases are numbered and always exist",
        })
        .refine((one) => one.engine !== "embedded" || kindOf(one).hasStandIn, {
          error: "expected engine: real, because this service has no embedded engine",
        })
        .refine((one) => one.engine !== "embedded" || one.config === undefined, {
          error: "expected config only with the real engine",
        }),
    )
    .default([])
    .describe(
      "The databases that run next to the applications. Each names exactly one kind with its version, as in `{ postgres: 17 }`",
    );
}

type Written = { readonly [field in ServiceKind | "name"]?: string | undefined };

export function kindOfService(service: Written): ServiceKind {
  return SERVICE_KINDS.find((kind) => service[kind] !== undefined) ?? "postgres";
}

/** Returns the host name that applications use. */
export function nameOfService(service: Written): string {
  return service.name ?? kindOfService(service);
}

export function machineOfService(service: Written): string {
  return `${nameOfService(service)}1`;
}

export function portOfService(service: ServiceSpec): number {
  return service.port ?? SERVICES[kindOfService(service)].port;
}
