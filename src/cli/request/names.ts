/** The index of names that `trial list` prints and `trial explain` looks up. */

import {
  findScenario,
  parseText,
  shippedRollouts,
  shippedScenarios,
} from "../../campaign/library.ts";
import { EVIDENCE_DESCRIPTIONS, KNOWN_BUGS } from "../../checks/bugs/catalog.ts";
import { CATALOGUE } from "../../checks/catalogue.ts";
import { GROUP_CAUSES } from "../../checks/group-causes.ts";
import { WAIVERS } from "../../checks/waivers/table.ts";
import { effectsOfWritten, FAULT_KINDS, KINDS } from "../../faults/plan.ts";
import { TRIGGERS } from "../../faults/triggers/index.ts";
import { WAITS } from "../../faults/waits.ts";
import { RULES } from "../../model/rules.ts";
import { VARIANTS } from "../../model/variants/registry.ts";
import { slowsSyncs } from "../../observe/declared-effects.ts";
import { ErrorCode, isRetriable } from "../../protocol/errors.ts";
import type { ScenarioFile } from "../../scenario/scenario-file.ts";
import { CONDITION_FORMS } from "../../trial/failure/conditions.ts";
import { STATUS_DESCRIPTIONS, STATUS_LABELS, STATUSES } from "../../trial/status.ts";
import en from "../../ui/playground/texts/en.json" with { type: "json" };
import { CLAIMS } from "../../validate/claims/catalogue.ts";
import { WORKLOADS } from "../../workloads/catalogue.ts";
import { GLOSSARY } from "../help/glossary.ts";
import OBSERVATIONS from "../help/observations.json" with { type: "json" };
import { ROW_LABELS } from "../help/row-labels.ts";
import { topLevelFields } from "../help/scenario-fields.ts";
import { kafkaSettings } from "../help/setting-names.ts";
import { TERMS } from "../help/terms.ts";

export interface Item {
  readonly name: string;
  readonly description: string;
  readonly [more: string]: unknown;
}

export type Section = (cwd: string) => Item[];

export const SECTION_DESCRIPTIONS: { readonly [section: string]: string } = {
  fields: "what a scenario file can contain",
  workloads: "what a scenario's clients can do",
  faults: "the kinds of faults that can be injected",
  moments: "triggers that a fault can wait for",
  invariants: "the checks, each with its source",
  goals: "situations that a campaign should reach",
  statuses: "the possible results of a trial",
  bugs: "known Kafka bugs, by their evidence",
  observations: "events that custom checks can subscribe to",
  variants: "bugs that can be planted to test the checks",
  clauses: "waivers: when a failed check is not a violation",
  claims: "common claims about Kafka, and whether they hold",
  settings: "the Kafka settings that are simulated",
  rules: "the protocol rules that the model follows",
};

/** Sorts a scenario into a group by what it contains. */
function topicOf(scenario: ScenarioFile["value"]): string {
  const mentions = (field: string, pattern: RegExp) =>
    pattern.test(JSON.stringify(scenario[field] ?? ""));
  if (scenario["nemesis"] !== undefined) return "random faults";
  if ((scenario["transfers"] ?? scenario["streams"]) !== undefined)
    return "transactions and streams";
  if (mentions("consumers", /"group"/)) return "consumer groups";
  if (scenario["admin"] !== undefined) return "operator actions";
  const effects = [scenario["faults"] ?? []].flat().map((fault) => effectsOfWritten(Object(fault)));
  if (effects.some((one) => one.disk || one.node?.diesAtDiskStep || slowsSyncs(one)))
    return "disks and power loss";
  if (
    mentions("faults", /zk|zookeeper|controller/) ||
    effects.some(({ link }) => link?.blocks === "quorum")
  )
    return "controllers and ZooKeeper";
  return "brokers and clients";
}

export const LISTED: { readonly [section: string]: Section } = {
  scenarios: (cwd) =>
    [...shippedScenarios(), ...shippedRollouts()].sort().map((name) => {
      const { value } = parseText(findScenario(name, cwd));
      return {
        name,
        description: String(value["description"] ?? "").trim(),
        group: "rollout" in value ? "controllers and ZooKeeper" : topicOf(value),
      };
    }),
  workloads: () => Object.entries(WORKLOADS).map(([name, description]) => ({ name, description })),
  faults: () =>
    FAULT_KINDS.map((name) => ({
      name,
      description: KINDS[name].description,
      fields: KINDS[name].fields
        .map(({ written, description }) => `${written}: ${description}`)
        .join(". "),
    })),
  moments: () => [
    ...TRIGGERS.flatMap(({ when, danger }) => [
      ...(when === undefined
        ? []
        : [{ name: when.form, description: `trigger for a fault's when: ${when.description}` }]),
      ...(danger === undefined
        ? []
        : [{ name: danger.name, description: `nemesis trigger: ${danger.description}` }]),
    ]),
    ...Object.entries(WAITS).map(([name, { description }]) => ({
      name,
      description: `state for the when of a fault or an action: ${description}`,
    })),
  ],
  invariants: () => catalogue("always").concat(catalogue("eventually")),
  goals: () => catalogue("sometimes"),
  statuses: () =>
    STATUSES.map((name) => ({
      name,
      label: STATUS_LABELS[name],
      description: STATUS_DESCRIPTIONS[name],
    })),
  bugs: () =>
    KNOWN_BUGS.map(({ summary, ...bug }) => ({
      ...bug,
      group: EVIDENCE_DESCRIPTIONS[bug.evidence],
      description: summary,
    })),
  observations: () =>
    Object.entries(OBSERVATIONS).map(([name, description]) => ({ name, description })),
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
    Object.entries(WAIVERS).map(([name, { clause, kind, fact, reach, waives }]) => ({
      name,
      clause,
      waiverKind: kind,
      group: kind === "known-bug" ? "known bugs" : "by design",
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
  fields: () => topLevelFields().map((field) => ({ ...field })),
};

/** Adds the sections that can be looked up but are not worth listing. */
export const NAMED: { readonly [section: string]: Section } = {
  ...LISTED,
  "inner fields": () => [
    ...topLevelFields().flatMap(({ name: outer, members }) =>
      members.map(({ name, description }) => ({ name: `${outer}.${name}`, description })),
    ),
    ...FAULT_KINDS.flatMap((kind) =>
      KINDS[kind].fields.map(({ written, description }) => ({
        name: `${kind}.${written}`,
        description,
      })),
    ),
  ],
  "group causes": () => GROUP_CAUSES.map(({ name, reason }) => ({ name, description: reason })),
  conditions: () =>
    CONDITION_FORMS.map(({ name, failsIf }) => ({
      name,
      description: `With --fail-on, a trial fails if ${failsIf}.`,
    })),
  errors: () =>
    Object.entries(ErrorCode).map(([name, code]) => ({
      name,
      description: `Kafka's error code ${code}${isRetriable(code) ? ", retriable" : ""}`,
    })),
  words: () =>
    Object.entries({ ...en.words, ...TERMS, ...GLOSSARY, ...ROW_LABELS }).map(
      ([name, description]) => ({
        name,
        description,
      }),
    ),
};

function catalogue(modality: string): Item[] {
  return CATALOGUE.filter((entry) => entry.modality === modality).map((entry) => {
    const waivers = Object.values(WAIVERS).filter(({ waives }) =>
      waives.some((check) => check === entry.name),
    );
    return {
      ...entry,
      clauses: [...new Set([...entry.clauses, ...waivers.map(({ clause }) => clause)])],
    };
  });
}
