/** docs/reference/exports.md and decisions.md, generated from the package's entry points. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { OBSERVATION_KINDS } from "../../src/trial/observation-kinds.ts";
import { type Declaration, moduleAt } from "./declarations.ts";
import * as md from "./markdown.ts";
import { type Member, shapeOf } from "./signatures.ts";

const EXPORTS_TEXT = `This page lists everything that the package exports, by entry point. All times are virtual, and a value of type \`Micros\` is an integer number of
microseconds. Fields are shown without \`readonly\`.

Options and results also list the fields of the objects that they contain. A type without an entry cannot be imported by name. Your editor shows
its definition, which is in the package's \`dist/types\`.`;

const DECISIONS_TEXT = `This page lists the decisions that [your variant](variants.md) can replace, followed by their inputs. All of these types can be imported
from \`kafka-trial\`. Every field is read-only, and an input also has the fields of the one that it extends.`;

const DECISIONS_MODULE = "src/model/variants/custom/decisions.ts";

/** Declarations that another page explains better than their source does. */
const ELSEWHERE: { readonly [name: string]: string } = {
  ACTIONS: "scenario-fields.md#admin",
  ALL: "fault-kinds.md",
  AdminEntry: "scenario-fields.md#admin",
  AllSettings: "scenario-fields.md#kafka-settings",
  AnomalyName: "checks.md#history-checkers",
  COMMIT_POLICIES: "scenario-fields.md#consumerscommit",
  ConsumerConfig: "scenario-fields.md#consumer-settings",
  ParsedScenario: "scenario-fields.md",
  ProducerConfig: "scenario-fields.md#producer-settings",
  ScenarioInput: "scenario-fields.md",
  TimeoutName: "scenario-fields.md#timeouts",
  WrittenFields: "fault-kinds.md",
};

function pageOf(name: string): string | undefined {
  if (OBSERVATION_KINDS.includes(name)) return `observations.md#${md.anchorOf(name)}`;
  return /.Observation$/.test(name) ? "observations.md" : ELSEWHERE[name];
}

/** Types in options and results that only the simulator's own code uses. */
const INTERNAL = ["ClusterBackend", "Decisions", "NemesisDraw", "OutsideClients", "TrialExtension"];

/** Options and results, whose fields must all have a description. */
const WITH_FIELDS =
  /(Options|OptionsOf|Choices|Request|Result|Outcome|Progress|Verdict|File|Decisions)$/;

interface Place {
  readonly page: "exports.md" | "decisions.md";
  readonly heading: string;
}

type Places = ReadonlyMap<Declaration, Place>;

export function exportsPages(root: string): {
  exports: md.Page;
  decisions: md.Page;
} {
  const entryPoints = entryPointsOf(root);
  const module = moduleAt(join(root, DECISIONS_MODULE));
  const decisions = module.exportedNames().flatMap((name) => module.exported(name) ?? []);
  const places = placesOf(
    entryPoints.flatMap(({ exports }) => exports),
    decisions,
  );
  const shown = new Set<Declaration>(decisions);
  const sections = entryPoints.flatMap(({ name, comment, exports }) => {
    const own = exports.map(([, one]) => one).filter((one) => places.has(one) && !shown.has(one));
    for (const one of own) shown.add(one);
    return [
      `## ${md.code(name)}`,
      comment,
      exports.map(([, one]) => linkTo(one, places, "exports.md")).join(", "),
      ...own.flatMap((one) => entryOf(one, places)),
    ];
  });
  const index = md.bullets(entryPoints.map(({ name }) => md.link(name)));
  return {
    exports: {
      text: md.pageText("Exports", [EXPORTS_TEXT, index, ...sections]),
      undescribed: [...shown]
        .flatMap((type) => [type, ...partsOf(type, places)])
        .flatMap(undescribedIn),
    },
    decisions: {
      text: md.pageText("Decisions", [
        DECISIONS_TEXT,
        ...decisions.flatMap((type) => entryOf(type, places)),
      ]),
      undescribed: decisions.flatMap(undescribedIn),
    },
  };
}

function isType({ node }: Declaration): boolean {
  return node.type.startsWith("TS");
}

/** The entry point that exports the most comes last, and values come before types. */
function entryPointsOf(root: string) {
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const [main = ".", ...others] = Object.keys(exports).filter((key) => !key.endsWith(".json"));
  return [...others, main].map((key) => {
    const module = moduleAt(join(root, "entries", `${key.slice(2) || "index"}.ts`));
    const named = module.exportedNames().map((name): [string, Declaration] => {
      const declaration = module.exported(name);
      if (declaration === undefined) throw new Error(`${module.path}: cannot find ${name}`);
      return [name, declaration];
    });
    named.sort(
      ([a, x], [b, y]) => Number(isType(x)) - Number(isType(y)) || a.localeCompare(b, "en"),
    );
    return { name: `kafka-trial${key.slice(1)}`, comment: module.comment, exports: named };
  });
}

/** Gives a heading with an anchor of its own to each export. */
function placesOf(
  exports: readonly (readonly [string, Declaration])[],
  decisions: readonly Declaration[],
): Places {
  const places = new Map<Declaration, Place>();
  const taken = new Set<string>();
  const add = (name: string, declaration: Declaration, page: Place["page"]) => {
    if (places.has(declaration)) return;
    const isTaken = taken.has(`${page}#${md.anchorOf(name)}`);
    const heading = `${md.code(name)}${isTaken ? " (type)" : ""}`;
    taken.add(`${page}#${md.anchorOf(heading)}`);
    places.set(declaration, { page, heading });
  };
  for (const declaration of decisions) add(declaration.name, declaration, "decisions.md");
  for (const [name, declaration] of exports) {
    if (!pageOf(name)?.startsWith("observations")) add(name, declaration, "exports.md");
  }
  return places;
}

/** The types that a signature names, and that have no entry on any page. */
function unlistedIn(
  signature: string,
  uses: readonly Declaration[],
  places: Places,
): Declaration[] {
  const words = signature.split(/\W+/);
  return uses
    .filter((used) => isType(used) && !places.has(used))
    .filter(({ name }) => words.includes(name) && !pageOf(name) && !INTERNAL.includes(name));
}

/** The unlisted types that a declaration extends, takes or returns, and those that they extend in turn. */
function partsOf(declaration: Declaration, places: Places): Declaration[] {
  const found = new Set([declaration]);
  for (const user of found) {
    const { signature, uses } = shapeOf(user);
    for (const used of unlistedIn(signature, uses, places)) found.add(used);
  }
  return [...found].slice(1);
}

/** Lists a declaration's members. In options and results, an unlisted object's fields follow its member. */
function memberList(declaration: Declaration, places: Places): string {
  const { members, uses } = shapeOf(declaration);
  const items = members.map((member) => {
    const isObject = WITH_FIELDS.test(declaration.name) && !/=>|\["/.test(member.signature);
    const types = isObject ? unlistedIn(member.signature, uses, places) : [];
    const fields = md.bullets(types.flatMap((type) => shapeOf(type).members).map(memberText));
    return `${memberText(member)}\n${fields.replace(/^(?=.)/gm, "  ")}`.trimEnd();
  });
  return md.bullets(items);
}

function linkTo(declaration: Declaration, places: Places, from: Place["page"]): string {
  const place = places.get(declaration);
  const { name } = declaration;
  if (place === undefined) return pageOf(name) ? `[${md.code(name)}](${pageOf(name)})` : "";
  const exported = place.heading.replace(/ \(.*/, "");
  const label = exported === md.code(name) ? exported : `${exported} (${md.code(name)})`;
  return `[${label}](${place.page === from ? "" : place.page}#${md.anchorOf(place.heading)})`;
}

function entryOf(declaration: Declaration, places: Places): string[] {
  const { page, heading } = places.get(declaration) as Place;
  const { signature, uses } = shapeOf(declaration);
  const parts = partsOf(declaration, places).filter((part) => shapeOf(part).members.length > 0);
  const links = [...new Set([...uses, ...parts.flatMap((part) => shapeOf(part).uses)])]
    .filter((used) => used !== declaration)
    .map((used) => linkTo(used, places, page));
  return [
    `### ${heading}`,
    md.fenced("typescript", signature),
    ...commentBlocks(declaration.comment),
    memberList(declaration, places),
    ...parts.flatMap((part) => [
      `${md.code(part.name)} has these fields:`,
      memberList(part, places),
    ]),
    md.labeled("See", links.filter(Boolean).join(", ")),
  ];
}

export function memberText({ signature, comment }: Member): string {
  const text = commentBlocks(comment)
    .join("\n\n")
    .replace(/\n(?=.)/g, "\n  ");
  return text === "" ? md.code(signature) : `${md.code(signature)}\\\n  ${text}`;
}

/** Converts a doc comment to Markdown. Its tags become a list, and its examples code blocks. */
function commentBlocks(comment: string): string[] {
  const [text = "", ...tags] = md
    .withoutCitations(comment)
    .replace(/\{@link ([^}]+)\}/g, "`$1`")
    .replaceAll("```ts\n", "```typescript\n")
    .split(/\s*(?<=^|\s)@(?=param|returns|throws|example|deprecated)/);
  const examples = tags
    .filter((tag) => tag.startsWith("example"))
    .map((tag) => tag.slice(7).trim());
  const notes = tags
    .filter((tag) => !tag.startsWith("example"))
    .map((tag) => {
      const [name = "", first = "", ...rest] = tag.split(/\s+/);
      if (name === "param") return `${md.code(first)}: ${rest.join(" ")}`;
      return md.labeled(md.sentence(name).slice(0, -1), [first, ...rest].join(" "));
    });
  const blocks = examples.map((one) => (one.includes("```") ? one : md.fenced("typescript", one)));
  return [text, md.bullets(notes), ...blocks].filter((block) => block !== "");
}

function undescribedIn(declaration: Declaration): string[] {
  const { name, comment, module } = declaration;
  const members = WITH_FIELDS.test(name) ? shapeOf(declaration).members : [];
  return [
    ...(comment === "" ? [name] : []),
    ...members.filter((member) => member.comment === "").map((member) => `${name}.${member.name}`),
  ].map((entry) => `${module.path.replace(/.*\/(?=(src|extensions|entries)\/)/, "")} ${entry}`);
}
