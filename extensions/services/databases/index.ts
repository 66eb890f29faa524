/** Chooses each service's engine: the real server if it is installed, or else the embedded stand-in. */

import {
  kindOfService,
  machineOfService,
  nameOfService,
  portOfService,
  type ServiceKind,
  type ServiceSpec,
} from "../../../src/scenario/applications/services-schema.ts";
import { untested } from "../../../src/scenario/requirement.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import type { World } from "../../../src/sim/index.ts";
import { canFixAddresses, lockstep, NoLockstep } from "../../runtime/native/installation.ts";
import { isInContainer, platformObstacle, systemName } from "../../runtime/platform.ts";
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

const NEEDS = "the real server is required, which needs";
/** The servers that the container's image includes. Only these have been run on arm64. */
const PORTABLE: readonly ServiceKind[] = ["postgres", "redis"];

export const REAL_SERVERS = Object.entries(ENGINES).map(([kind, { real }]) => ({
  kind: kind as ServiceKind,
  title: real.title,
}));

function platformObstacleOf(kind: ServiceKind): string | null {
  const feature = `real ${ENGINES[kind].real.title}`;
  const isPortable = PORTABLE.includes(kind);
  return !isPortable && process.arch === "arm64"
    ? `${feature} needs Linux on x86-64, and this is ${systemName()} on arm64. Run it on such a machine`
    : platformObstacle(feature, isPortable);
}

/** Returns the real server, or else why this machine cannot run it. */
function realServerOf(
  kind: ServiceKind,
  version: string,
): InstalledServer | { readonly obstacle: string } {
  const obstacle = platformObstacleOf(kind);
  if (obstacle !== null) return { obstacle };
  const { real } = ENGINES[kind];
  const needing = (missing: string) => ({ obstacle: `${NEEDS} ${missing}` });
  const server = findServer(real, version);
  if (server === null) {
    const wanted = /^\d/.test(version) ? `${real.title} ${version}` : real.title;
    return needing(`${wanted} on the PATH (${installHintOf(kind)})`);
  }
  try {
    lockstep();
    return server;
  } catch (error) {
    if (error instanceof NoLockstep) return needing(error.message);
    throw error;
  }
}

/** Compiles the runtime if necessary. Returns why no version of this server can run, or null. */
export function obstacleOfServer(kind: ServiceKind): string | null {
  const server = realServerOf(kind, "");
  return "obstacle" in server ? server.obstacle.replace(NEEDS, "it needs") : null;
}

function installHintOf(kind: ServiceKind): string {
  const { installHint } = ENGINES[kind].real;
  if (platformObstacleOf(kind) === null)
    return isInContainer() ? `${installHint}, in an image for KAFKA_TRIAL_IMAGE` : installHint;
  return PORTABLE.includes(kind) ? "trial --container has it" : "it needs Linux on x86-64";
}

/** Throws ScenarioError if the service requires a real server and there is none. */
function choose(spec: ServiceSpec): InstalledServer | StandIn {
  const kind = kindOfService(spec);
  const { embedded } = ENGINES[kind];
  if (embedded !== undefined && spec.engine === "embedded") return embedded;
  const server = realServerOf(kind, spec[kind] ?? "");
  if (!("obstacle" in server)) return server;
  if (embedded !== undefined && spec.engine === undefined && spec.config === undefined)
    return embedded;
  throw new ScenarioError("services", null, kind, server.obstacle);
}

/** Throws ScenarioError if the service cannot run on this machine. */
export function engineOf(spec: ServiceSpec): ChosenEngine {
  const kind = kindOfService(spec);
  const { real } = ENGINES[kind];
  const chosen = choose(spec);
  const { version } = chosen;
  const installHint = installHintOf(kind);
  const name = nameOfService(spec);
  if ("create" in chosen) {
    const warnings =
      spec.password === undefined ? [] : [`${name}: the embedded engine accepts any password`];
    return { name, engine: "embedded", version, title: chosen.title, warnings, installHint };
  }
  const title = `${real.title} ${version}`;
  const wanted = spec[kind] ?? "";
  const reason = `${name} runs ${title}, because version ${wanted} is not installed`;
  const remedy = `Install version ${wanted}, or set ${kind}: latest`;
  const isOther = !isVersion(version, wanted);
  // Without `engine: real`, the scenario accepts even a stand-in.
  const isRequired = isOther && spec.engine === "real";
  const warnings = isOther && !isRequired ? [reason] : [];
  if (real.dependsOnAddresses && !canFixAddresses()) {
    warnings.push(
      `seeds may not repeat with ${title}, because this machine or container enforces address randomization`,
    );
  }
  const missing = isRequired && {
    untested: untested({ kind: "release", name }, { reason, remedy }),
  };
  return { name, engine: "real", version, title, warnings, installHint, ...missing };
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
