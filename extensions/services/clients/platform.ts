/** Tells whether this machine can run a client library, before anything is fetched for it. */
import { spawnSync } from "node:child_process";
import type { ClientLibrary, Clients } from "../../../src/scenario/clients/clients-schema.ts";
import { formatClients } from "../../../src/scenario/clients/format-clients.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { installation } from "../../runtime/jvm/installation.ts";
import { kernelPath } from "../../runtime/native/kernel-installation.ts";
import { platformObstacle } from "../../runtime/platform.ts";
import { isJava } from "../jvm/application.ts";

/** The tools that fetch the libraries, and what to install for each. */
export const TOOLS = {
  go: "Go 1.26 or newer (https://go.dev/dl)",
  python3: "Python 3 with pip",
  mvn: "Maven (https://maven.apache.org)",
};

type Probe = readonly [tool: keyof typeof TOOLS, ...words: string[]];

const PROBES: { readonly [Name in ClientLibrary]: Probe } = {
  java: ["mvn", "--version"],
  librdkafka: ["python3", "-m", "pip", "--version"],
  "franz-go": ["go", "version"],
};

/** Returns what is missing, or null. Throws NoJava or CannotRun if the runtime cannot be built. */
export function obstacleOfLibrary(library: ClientLibrary): string | null {
  const obstacle = platformObstacle(library);
  if (obstacle !== null) return obstacle;
  if (library === "java") installation();
  else kernelPath();
  const [tool, ...words] = PROBES[library];
  return spawnSync(tool, words).status === 0 ? null : `it needs ${TOOLS[tool]}`;
}

/** Throws ScenarioError. A driver in JavaScript runs anywhere. */
export function requirePlatformFor(clients: Clients | undefined): void {
  if (clients === undefined) return;
  const { library, command, module = "" } = clients;
  if (library === undefined && command === undefined && !isJava(module)) return;
  const obstacle = platformObstacle(`the client library ${formatClients(clients)}`);
  if (obstacle !== null) throw new ScenarioError("clients", null, "", obstacle);
}
