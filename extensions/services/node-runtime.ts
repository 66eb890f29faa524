/** The runtime that executes applications, drivers and databases from this Node process. */

import { readFileSync } from "node:fs";
import { ScenarioError } from "../../src/scenario/scenario-error.ts";
import { orElse } from "../../src/util/or-else.ts";
import { decompress } from "../runtime/compression.ts";
import { platformObstacle } from "../runtime/platform.ts";
import { driverOf } from "./clients/libraries.ts";
import { requirePlatformFor } from "./clients/platform.ts";
import { engineOf, serviceOf } from "./databases/index.ts";
import type { ApplicationRuntime, DriverProgram } from "./host/application-runtime.ts";
import { isJava, launchJar, obstacleOfJava } from "./jvm/application.ts";
import { loginBy } from "./login.ts";
import {
  dependenciesOfCommands,
  diskOfCommand,
  launchCommand,
  obstacleOfCommand,
} from "./native/application.ts";
import { launch } from "./node/application.ts";
import { firstComment } from "./node/source.ts";
import { SCHEMA_FORMATS } from "./schemas/formats.ts";
import { readSecrets } from "./secrets/read-secrets.ts";
import { watch } from "./watch.ts";

/**
 * Java and commands get a longer limit. Large services start slowly, and their own watchdogs can name
 * what is stuck.
 */
const LONGEST_EXTERNAL_TURN_MS = 120_000;

const SCRIPT = /\.([cm]?[jt]s|py|rb|sh)$/;

const isExternal = ({ module, command }: DriverProgram): boolean =>
  command !== undefined || isJava(module);

function obstacleOf(program: DriverProgram, isBrief: boolean): string | null {
  const { module, command } = program;
  const kind = command === undefined ? "a Java application" : "an application with a command";
  // Another machine would run this trial, so it is refused rather than inconclusive.
  const refusal = command !== undefined || isJava(module) ? platformObstacle(kind) : null;
  if (refusal !== null) throw new ScenarioError("apps", null, "", refusal);
  if (command !== undefined) return obstacleOfCommand({ ...program, command });
  return isJava(module) ? obstacleOfJava(module, isBrief) : null;
}

export function nodeRuntime(longestTurnMs?: number): ApplicationRuntime {
  return {
    decompress,
    schemas: SCHEMA_FORMATS,
    login: loginBy,
    prepare: obstacleOf,
    driver: (clients, brokers) => {
      requirePlatformFor(clients);
      const program = driverOf(clients, brokers);
      if (typeof program === "string" || program.java?.start === "warm") return program;
      return obstacleOf(program, false) ?? program;
    },
    isExternal,
    launch: (host) => {
      if (host.command !== undefined) return launchCommand(host, host.command);
      return isJava(host.module) ? launchJar(host) : launch(host);
    },
    commandDisk: diskOfCommand,
    dependencies: dependenciesOfCommands,
    secrets: readSecrets,
    engine: engineOf,
    service: serviceOf,
    source: (file) => (SCRIPT.test(file) ? orElse(() => readFileSync(file, "utf8"), null) : null),
    sentence: firstComment,
    watch: (world, applications, hung) =>
      watch(
        world,
        hung,
        longestTurnMs ?? (applications.some(isExternal) ? LONGEST_EXTERNAL_TURN_MS : undefined),
      ),
  };
}
