/** The schema of `services:`, the databases that run next to a scenario's applications. */
import { z } from "zod";

/** Each service's default port and version. */
export const SERVICES = {
  postgres: { port: 5432, version: "17", description: "Postgres, simulated with PGlite" },
  redis: {
    port: 6379,
    version: "7",
    description: "Redis, with the commands that typical clients and services use",
  },
  mongodb: {
    port: 27017,
    version: "7",
    description: "MongoDB, with the commands that typical clients and services use",
  },
} as const;

export type ServiceKind = keyof typeof SERVICES;
export const SERVICE_KINDS = Object.keys(SERVICES) as ServiceKind[];

const version = (kind: ServiceKind) =>
  z
    .union([z.string(), z.number()])
    .transform(String)
    .optional()
    .describe(
      `${SERVICES[kind].description}. The value is the version, such as ${SERVICES[kind].version}`,
    );

export function servicesSchema() {
  return z
    .array(
      z
        .strictObject({
          postgres: version("postgres"),
          redis: version("redis"),
          mongodb: version("mongodb"),
          port: z
            .int()
            .min(1)
            .max(65_535)
            .optional()
            .describe("Defaults to the service's standard port"),
          init: z
            .array(z.string().min(1))
            .optional()
            .describe("SQL files that a new Postgres runs before it accepts connections"),
          name: z
            .string()
            .regex(
              /^[a-z]([a-z0-9-]*[a-z])?$/,
              "expected lowercase letters, digits and hyphens, ending in a letter",
            )
            .optional()
            .describe(
              "The host name that applications use; defaults to the kind of service. Its machine is this name followed by 1",
            ),
        })
        .refine((one) => SERVICE_KINDS.filter((kind) => one[kind] !== undefined).length === 1, {
          error: `expected one of ${SERVICE_KINDS.join(", ")} with its version, as in { postgres: 17 }`,
        })
        .refine((one) => one.init === undefined || one.postgres !== undefined, {
          error: "expected init only with postgres; an application can fill other databases",
        }),
    )
    .default([])
    .describe("Databases that run next to the applications");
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
