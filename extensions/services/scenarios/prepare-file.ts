/** Resolves a scenario's paths, builds its applications and learns their effects. */

import { dirname } from "node:path";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import { mapSchemaFiles } from "../../../src/scenario/applications/record-schemas.ts";
import { mapSecretFiles } from "../../../src/scenario/applications/secret-references.ts";
import { expandClients } from "../../../src/scenario/clients/clients-schema.ts";
import { isFields } from "../../../src/scenario/fields.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { NoJava } from "../../runtime/jvm/index.ts";
import { isBrief } from "../host/application-runtime.ts";
import { isJava, prepareJava } from "../jvm/application.ts";
import { lackOfSecrets } from "../secrets/read-secrets.ts";
import { withLearnedEffects } from "./application-probe.ts";
import { Modules, type WrittenApplication } from "./modules.ts";
import { withRealNode } from "./real-node-probe.ts";

export function prepareFile(written: ScenarioFile): ScenarioFile {
  const resolved = withPaths(written, true);
  const { apps } = resolved.value;
  // A mistake in the scenario must not wait for a build. The caller reports it.
  if (!Array.isArray(apps) || !isValid(resolved)) return resolved;
  const lack = lackOfSecrets(resolved.value);
  if (lack !== null) throw new UsageError(`${written.file}: ${lack}`);
  const withoutCommand = apps.filter((app) => app?.command === undefined);
  prepare(withoutCommand.map((app) => String(app?.module)).filter(isJava), isBrief(written.value));
  return withLearnedEffects(withRealNode(resolved));
}

/** Resolves the paths, and runs none of the scenario's code. Throws ScenarioError. */
export function withPaths(written: ScenarioFile, findsCommands: boolean): ScenarioFile {
  const file = withDriverPaths(written, findsCommands);
  const { apps, checks, services, producers } = file.value;
  if (!Array.isArray(apps) && !Array.isArray(checks)) return file;
  const modules = new Modules(
    file,
    isFolder(file.file) ? file.file : dirname(file.file),
    findsCommands,
  );
  const ofApps = (app: WrittenApplication | null, i: number) => {
    if (app?.command !== undefined) return modules.withFolder(app, ["apps", i, "command"]);
    return app?.module === undefined
      ? app
      : { ...app, module: modules.find(app.module, ["apps", i, "module"]) };
  };
  const ofServices = (service: { readonly init?: unknown } | null, i: number) =>
    Array.isArray(service?.init)
      ? {
          ...service,
          init: service.init.map((one, j) => modules.find(one, ["services", i, "init", j])),
        }
      : service;
  const ofProducers = (producer: unknown, i: number): unknown =>
    mapSchemaFiles(producer, (path, field) => modules.find(path, ["producers", i, field]));
  const value = {
    ...file.value,
    ...(Array.isArray(producers) ? { producers: producers.map(ofProducers) } : {}),
    ...(Array.isArray(services) ? { services: services.map(ofServices) } : {}),
    ...(Array.isArray(apps) ? { apps: apps.map(ofApps) } : {}),
    ...(Array.isArray(checks)
      ? { checks: checks.map((module, i) => modules.find(module, ["checks", i])) }
      : {}),
  };
  const placed = mapSecretFiles(value, (path) => modules.place(path));
  if (Array.isArray(placed.apps))
    placed.apps = placed.apps.map((app, i) => modules.withEnvFiles(app, ["apps", i, "envFile"]));
  modules.complain();
  return { ...file, value: placed };
}

/** Makes the paths in `clients` relative to the working directory. */
function withDriverPaths(file: ScenarioFile, findsCommands: boolean): ScenarioFile {
  const given = expandClients(file.value["clients"]);
  if (!isFields(given)) return file;
  const modules = new Modules(file, dirname(file.file), findsCommands);
  const { module, command, patch } = given;
  const folder = command === undefined ? undefined : modules.withFolder(given, ["clients"]).module;
  const clients = {
    ...given,
    ...((module ?? folder) !== undefined && {
      module: folder ?? modules.find(module, ["clients"]),
    }),
    ...(typeof patch === "string" && { patch: modules.place(patch) }),
  };
  modules.complain();
  return { ...file, value: { ...file.value, clients } };
}

function isValid(file: ScenarioFile): boolean {
  try {
    resolveScenario(file, "1");
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

function prepare(modules: readonly string[], isForBriefTrial: boolean): void {
  try {
    for (const module of modules) prepareJava(module, isForBriefTrial, modules);
  } catch (error) {
    if (error instanceof NoJava) throw new UsageError(error.message);
    throw error;
  }
}
