/** The index of names that `trial list` prints and `trial explain` looks up. */
import { findScenario, parseSource, shippedScenarios } from "../campaign/library.ts";
import { CATALOGUE } from "../checks/catalogue.ts";
import { WAIVERS } from "../checks/waivers/table.ts";
import { MOMENTS } from "../faults/moments/index.ts";
import { FAULT_KINDS, KINDS } from "../faults/plan.ts";
import { RULES } from "../model/rules.ts";
import { VARIANTS } from "../model/variants/registry.ts";
import { ErrorCode, isRetriable } from "../protocol/errors.ts";
import en from "../ui/playground/texts/en.json" with { type: "json" };
import { CLAIMS } from "../validate/claims/catalogue.ts";
import { WORKLOADS } from "../workloads/catalogue.ts";
import { GLOSSARY } from "./glossary.ts";
import { kafkaSettings } from "./setting-names.ts";

export interface Item {
  readonly name: string;
  readonly description: string;
  readonly [more: string]: unknown;
}

export type Section = (cwd: string) => Item[];

export const LISTED: { readonly [section: string]: Section } = {
  scenarios: (cwd) =>
    shippedScenarios().map((name) => {
      const { value } = parseSource(findScenario(name, cwd));
      return { name, description: String(value["description"] ?? "").trim() };
    }),
  workloads: () => Object.entries(WORKLOADS).map(([name, description]) => ({ name, description })),
  faults: () => FAULT_KINDS.map((name) => ({ name, description: KINDS[name].description })),
  moments: () =>
    MOMENTS.flatMap(({ when, danger }) => [
      ...(when === undefined
        ? []
        : [{ name: when.form, description: `trigger for a fault's when: ${when.description}` }]),
      ...(danger === undefined
        ? []
        : [{ name: danger.name, description: `nemesis trigger: ${danger.description}` }]),
    ]),
  invariants: () => catalogue("always").concat(catalogue("eventually")),
  goals: () => catalogue("sometimes"),
  variants: () =>
    Object.entries(VARIANTS).map(([name, { description, source, caughtBy, tier, needs }]) => ({
      name,
      description,
      source,
      caughtBy: [...caughtBy],
      tier,
      needs: [...needs],
    })),
  clauses: () =>
    Object.entries(WAIVERS).map(([name, { clause, fact, reach, waives }]) => ({
      name,
      clause,
      description: `${fact} (${clause})`,
      reach,
      waives: [...waives],
    })),
  claims: () =>
    CLAIMS.map(({ id, description, truth, fact }) => ({ name: id, description, truth, fact })),
  settings: () => kafkaSettings().map((setting) => ({ ...setting })),
  rules: () =>
    RULES.map(({ id, description, leftOut }) => ({
      name: id,
      description,
      ...(leftOut === undefined ? {} : { leftOut }),
    })),
};

/** Adds the sections that can be looked up but are not worth listing. */
export const NAMED: { readonly [section: string]: Section } = {
  ...LISTED,
  errors: () =>
    Object.entries(ErrorCode).map(([name, code]) => ({
      name,
      description: `Kafka's error code ${code}${isRetriable(code) ? ", retriable" : ""}`,
    })),
  words: () =>
    Object.entries({ ...en.words, ...GLOSSARY }).map(([name, description]) => ({
      name,
      description,
    })),
};

function catalogue(modality: string): Item[] {
  return CATALOGUE.filter((entry) => entry.modality === modality).map((entry) => ({ ...entry }));
}
