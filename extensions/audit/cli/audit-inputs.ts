/** Reads what an audit is given: files and folders, a running cluster, and a scenario. */

import {
  findScenario,
  isPath,
  parseText,
  type ScenarioSource,
  shippedScenarios,
} from "../../../src/campaign/library.ts";
import { readSettingsFiles } from "../../../src/campaign/settings-files.ts";
import { prepare } from "../../../src/campaign/trial-request.ts";
import type { Io } from "../../../src/cli/io.ts";
import { runningLibrary } from "../../../src/scenario/clients/library-overrides.ts";
import { isFields } from "../../../src/scenario/fields.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { knownKeys } from "../../../src/scenario/schema/known-keys.ts";
import { withDescribedParts } from "../../../src/scenario/settings/described-parts.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { diskAt } from "../../settings-files/cli/disk.ts";
import { readFiles, type SystemDisk } from "../../settings-files/system/files.ts";
import type { Readings } from "../../settings-files/system/readings.ts";
import { requireUse } from "../../settings-files/system/unused.ts";
import { readingsOfScenario } from "../reading/scenario.ts";
import { SNAPSHOT } from "./audit-outputs.ts";
import { type LiveOptions, readLiveCluster } from "./live-cluster.ts";

/** The parts of a scenario that an audit keeps. */
const OF_SYSTEM = /^(kafka|mode|cluster|zones|topics)\b|\.config\b/;

/** The snapshot is saved first, so that it exists even if the audit rejects it. */
export async function readInputs(
  paths: readonly string[],
  options: LiveOptions & { readonly config?: readonly string[] },
  flags: readonly Override[],
  io: Io,
): Promise<{ files: readonly string[]; readings: Readings }> {
  const { config = [], snapshot } = options;
  const live = await readLiveCluster(options, io.cwd);
  const files = [...paths, ...config, ...(live === undefined ? [] : [live.file])];
  if (files.length === 0) throw new UsageError("expected files, a folder or --bootstrap-server");
  if (live && snapshot !== undefined) io.outputs.tryWrite(snapshot, live.text, SNAPSHOT);
  const host = diskAt(io.cwd);
  const disk: SystemDisk = {
    ...host,
    read: (file) => (file === live?.file ? live.text : host.read(file)),
    context: { library: runningLibrary(flags) },
  };
  const [source, second] = paths.flatMap((path) => scenarioAt(path, disk, io.cwd) ?? []);
  if (second !== undefined)
    throw new UsageError(`${second.argument}: an audit takes only one scenario`);
  if (source !== undefined && live !== undefined)
    throw new UsageError(
      `${source.argument}: a scenario cannot change a running cluster. Save it with --snapshot, and pass that file`,
    );
  const others = files.filter((file) => file !== source?.argument);
  const read = others.length === 0 ? null : readFiles(others, disk, { strict: config, flags });
  if (read !== null) requireUse(config, read);
  if (source === undefined) return { files, readings: read as Readings };
  const request = { config: others, cwd: io.cwd, flags, hasScenario: true };
  const { overrides } = readSettingsFiles(request, io.extensions);
  const written = parseText(source);
  const file = { ...written, value: withDescribedParts(written.value, overrides) };
  const { scenario, drawn, notes = [] } = prepare({ source, overrides }, file).scenarioFor("1");
  if (scenario.failOn?.length)
    throw new UsageError(
      `${source.argument}: an audit has its own load and faults, so it cannot apply failOn: ${scenario.failOn.join(", ")}. Add --set failOn=[], and give the audit's conditions with --fail-on`,
    );
  const random = drawn.find(({ path }) => OF_SYSTEM.test(path));
  if (random !== undefined)
    throw new UsageError(
      `${source.argument}: an audit needs one system, but the seed chooses ${random.path}. Fix it with --set`,
    );
  return {
    files,
    readings: readingsOfScenario({ scenario, source, file, overrides, notes }, read),
  };
}

/** Returns null for a file of settings. Only a scenario has nothing but a scenario's fields, and a workload. */
function scenarioAt(path: string, disk: SystemDisk, cwd: string): ScenarioSource | null {
  if (disk.filesIn(path) !== null) return null;
  if (!isPath(path)) return shippedScenarios().includes(path) ? findScenario(path, cwd) : null;
  const source = /\.ya?ml$/.test(path) ? orElse(() => findScenario(path, cwd), null) : null;
  const fields = source && orElse(() => parseText(source).value, null);
  if (!fields || !Object.keys(fields).every((key) => knownKeys([]).includes(key))) return null;
  const hasLists = ["producers", "consumers", "faults"].some((key) => Array.isArray(fields[key]));
  const hasCluster = isFields(fields["cluster"]) && Array.isArray(fields["topics"]);
  return hasLists || hasCluster ? source : null;
}
