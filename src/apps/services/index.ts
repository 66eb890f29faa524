/** Chooses each service's engine: the real server if it is installed, or else the embedded stand-in. */

import { canFixAddresses, lockstep, NoLockstep } from "../../runtime/native/installation.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import {
  kindOfService,
  machineOfService,
  nameOfService,
  portOfService,
  type ServiceKind,
  type ServiceSpec,
} from "../../scenario/services-schema.ts";
import type { World } from "../../sim/index.ts";
import type { ChosenEngine, ServiceData } from "../host/neighbors/service-host.ts";
import { MongoData } from "./embedded/mongodb.ts";
import { PostgresData } from "./embedded/postgres.ts";
import { PGLITE_VERSION } from "./embedded/postgres-engine.ts";
import { RedisData } from "./embedded/redis.ts";
import { findServer, type InstalledServer, isVersion } from "./real/installed.ts";
import { MONGODB } from "./real/mongodb.ts";
import { MARIADB, MYSQL } from "./real/mysql.ts";
import { POSTGRES } from "./real/postgres.ts";
import { RealService } from "./real/real-service.ts";
import { REDIS } from "./real/redis.ts";
import type { ServerKind } from "./real/server-kind.ts";

interface StandIn {
  readonly title: string;
  /** The version of the server that it imitates. */
  readonly version: string;
  create(spec: ServiceSpec, place: number): ServiceData;
}

const ENGINES: { readonly [kind in ServiceKind]: { real: ServerKind; embedded?: StandIn } } = {
  postgres: {
    real: POSTGRES,
    embedded: {
      title: `PGlite ${PGLITE_VERSION}`,
      version: "19",
      create: ({ init = [] }, place) => new PostgresData(place, init),
    },
  },
  redis: {
    real: REDIS,
    embedded: { title: "imitation of Redis 7.4", version: "7.4", create: () => new RedisData() },
  },
  mongodb: {
    real: MONGODB,
    embedded: { title: "imitation of MongoDB 7.0", version: "7.0", create: () => new MongoData() },
  },
  mysql: { real: MYSQL },
  mariadb: { real: MARIADB },
};

/** Returns the real server, or else what this machine lacks to run it. */
function realServerOf(spec: ServiceSpec): InstalledServer | { readonly missing: string } {
  const kind = kindOfService(spec);
  const { real } = ENGINES[kind];
  const server = process.platform === "linux" ? findServer(real, spec[kind] ?? "") : null;
  if (server === null) {
    const wanted = /^\d/.test(spec[kind] ?? "") ? `${real.title} ${spec[kind]}` : real.title;
    const place = process.platform === "linux" ? "on the PATH" : "on Linux";
    return { missing: `${wanted} ${place} (${real.installHint})` };
  }
  try {
    lockstep();
    return server;
  } catch (error) {
    if (error instanceof NoLockstep) return { missing: error.message };
    throw error;
  }
}

/** Throws ScenarioError if the service requires a real server and there is none. */
function choose(spec: ServiceSpec): InstalledServer | StandIn {
  const kind = kindOfService(spec);
  const { embedded } = ENGINES[kind];
  if (embedded !== undefined && spec.engine === "embedded") return embedded;
  const server = realServerOf(spec);
  if (!("missing" in server)) return server;
  if (embedded !== undefined && spec.engine === undefined && spec.config === undefined)
    return embedded;
  throw new ScenarioError(
    "services",
    null,
    kind,
    `the real server is required, which needs ${server.missing}`,
  );
}

/** Throws ScenarioError if the service cannot run on this machine. */
export function engineOf(spec: ServiceSpec): ChosenEngine {
  const kind = kindOfService(spec);
  const { real } = ENGINES[kind];
  const chosen = choose(spec);
  const { version } = chosen;
  const { installHint } = real;
  const name = nameOfService(spec);
  if ("create" in chosen) {
    const warnings =
      spec.password === undefined ? [] : [`${name}: the embedded engine accepts any password`];
    return { name, engine: "embedded", version, title: chosen.title, warnings, installHint };
  }
  const title = `${real.title} ${version}`;
  const wanted = spec[kind] ?? "";
  const warnings = isVersion(version, wanted)
    ? []
    : [`${name} runs ${title}, because version ${wanted} is not installed`];
  if (real.dependsOnAddresses && !canFixAddresses()) {
    warnings.push(
      `seeds may not repeat with ${title}, because this machine or container enforces address randomization`,
    );
  }
  return { name, engine: "real", version, title, warnings, installHint };
}

/** `place` counts the services of this kind in the trial. Throws ScenarioError. */
export function serviceOf(spec: ServiceSpec, place: number, world: World): ServiceData {
  const chosen = choose(spec);
  if ("create" in chosen) return chosen.create(spec, place);
  const setup = {
    executable: chosen.executable,
    spec,
    machine: machineOfService(spec),
    port: portOfService(spec),
  };
  return new RealService(ENGINES[kindOfService(spec)].real, setup, world);
}
