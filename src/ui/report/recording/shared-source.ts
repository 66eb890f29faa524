/** A report is shared, so its copy of the written scenario must not have the user's credentials. */
import { looksSecret } from "../../../scenario/settings/names/withheld.ts";
import type { ScenarioSource } from "./format.ts";

const SETTING_NAME = /^[\w-]+(\.[\w-]+)+$/;

/** The model simulates none of these settings, so a rerun is the same without their values. */
export function withoutSecrets(source: ScenarioSource): ScenarioSource {
  const text = JSON.stringify(source.value, (key, value) =>
    SETTING_NAME.test(key) && looksSecret(key, value) ? "withheld" : value,
  );
  return { ...source, value: JSON.parse(text) };
}
