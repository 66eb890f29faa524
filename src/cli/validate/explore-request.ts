/** Reads the flags and the settings files that say which system `trial explore` searches. */

import type { ScenarioSource } from "../../campaign/library.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { Io } from "../io.ts";
import {
  forScenarios,
  type RequestFlags,
  type RequestOptions,
  readRequest,
} from "../request/request-options.ts";
import { flagOverrides } from "../request/settings-option.ts";

type SearchRequest = Pick<RequestFlags, "overrides" | "notes" | "kafka">;

/** Throws UsageError or ScenarioError. */
export async function readSearchRequest(
  options: RequestOptions,
  source: ScenarioSource | null,
  io: Io,
): Promise<SearchRequest> {
  const { config = [], ...others } = options;
  const reader = io.extensions.find(({ readSystemFiles }) => readSystemFiles);
  const request = { config, cwd: io.cwd, flags: flagOverrides(options), hasScenario: !!source };
  const system = config.length === 0 ? null : await reader?.readSystemFiles?.(request);
  if (!system) return flagsOf(options, source, io);
  const flags = flagsOf(others, source, io, system.overrides);
  return { ...flags, overrides: [...system.overrides, ...flags.overrides], notes: system.notes };
}

function flagsOf(
  options: RequestOptions,
  source: ScenarioSource | null,
  io: Io,
  system: readonly Override[] = [],
): SearchRequest {
  const sources = source === null || options.real === undefined ? [] : [source];
  const flags = readRequest(options, io, sources, system);
  return source === null || flags.kafka === null
    ? flags
    : forScenarios(flags, [source], options, io);
}
