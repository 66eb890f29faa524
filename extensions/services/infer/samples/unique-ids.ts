/** Gives each request or record of a sample a unique ID, by which its effects can be found. */

import { jsonOf } from "../../../../src/util/or-else.ts";
import type { Sample } from "./sample.ts";

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
/** IDs of the message itself. Others, such as `productId`, may have to exist already. */
const OWN_ID = /^(_?id|uuid|key|idempotency.*|reference)$/i;
const OWN_KIND = /^(request|event|message|transaction|payment|correlation|order)_?(id|number)$/i;
const isOwnId = (name: string): boolean => OWN_ID.test(name) || OWN_KIND.test(name);
const FREE_TEXT =
  /name|title|message|text|description|content|mail|comment|note|subject|address|body|data|payload/i;
/** Constants, dates, numbers and URLs. */
const FORMATTED = /^([A-Z_]+|[\d\s.,:+TZ-]+|https?:.*|true|false)$/;
/** Stands for `{{integer}}` until the body is text again, because that placeholder has no quotes. */
const INTEGER = "{{integer without quotes}}";

interface Leaf {
  readonly name: string;
  readonly value: string | number;
  readonly set: (value: string) => void;
}

/** Fields near the top come first. */
function leavesOf(root: unknown): Leaf[] {
  const leaves: Leaf[] = [];
  const parents = [root];
  for (const parent of parents) {
    if (typeof parent !== "object" || parent === null) continue;
    for (const [name, value] of Object.entries(parent)) {
      if (typeof value !== "string" && typeof value !== "number") parents.push(value);
      else
        leaves.push({ name, value, set: (next) => void Object.assign(parent, { [name]: next }) });
    }
  }
  return leaves;
}

function uniqueValue({ value }: Pick<Leaf, "value">): string {
  if (typeof value === "number") return INTEGER;
  if (UUID.test(value)) return "{{uuid}}";
  if (/^\d+$/.test(value)) return "{{integer}}";
  return value.includes("@") ? value.replace("@", ".{{id}}@") : `${value.slice(0, 12)}-{{id}}`;
}

type Choice = (leaves: readonly Leaf[], path: string) => Leaf | undefined;

const ownId: Choice = (leaves, path) =>
  leaves.find(
    ({ name }) =>
      isOwnId(name) ||
      (/.id$/i.test(name) && path.toLowerCase().includes(name.replace(/_?id$/i, "").toLowerCase())),
  );

const marker: Choice = (leaves) => {
  const texts = leaves.filter(
    ({ name, value }) => typeof value === "string" && !FORMATTED.test(value) && !isOwnId(name),
  );
  const isFree = ({ name }: Leaf): boolean =>
    !/id$|code$|type$|status$|sku$|currency$|topic/i.test(name);
  return (
    texts.find(({ name }) => /mail/i.test(name)) ??
    texts.find((leaf) => isFree(leaf) && FREE_TEXT.test(leaf.name)) ??
    texts.find(isFree) ??
    leaves.find(({ name }) => /^(customer|user|client|account)_?id$/i.test(name))
  );
};

/** The more fields are unique, the better the effects can be followed, but the likelier a rejection. */
const CHOICES: readonly (readonly Choice[])[] = [[ownId, marker], [ownId], [marker]];

function changed(root: unknown, choices: readonly Choice[], path: string): void {
  const leaves = leavesOf(root);
  for (const leaf of choices.map((choose) => choose(leaves, path))) {
    if (leaf !== undefined && !String(leaf.value).includes("{{")) leaf.set(uniqueValue(leaf));
  }
}

function changedPairs(text: string, choices: readonly Choice[], path: string): string {
  const pairs = Object.fromEntries(text.split("&").map((pair) => pair.split("=")));
  changed(pairs, choices, path);
  return Object.entries(pairs)
    .map((pair) => pair.join("="))
    .join("&");
}

function changedBody(body: string, choices: readonly Choice[], path: string): string {
  const value = jsonOf(body);
  if (typeof value === "object") {
    changed(value, choices, path);
    return JSON.stringify(value).replaceAll(`"${INTEGER}"`, "{{integer}}");
  }
  if (body === "" || body.includes("{{") || /^([{[<]|--)/.test(body)) return body;
  return /^\w+=/.test(body) ? changedPairs(body, choices, path) : `${body} {{id}}`;
}

/** The versions of a record's value, the most traceable first. */
export function uniqueBodies(body: string, topic: string): string[] {
  return [...new Set(CHOICES.map((choices) => changedBody(body, choices, topic)))].filter((one) =>
    one.includes("{{"),
  );
}

/** The versions of a request, the most traceable first. The last one is the sample itself. */
export function uniqueVersions(sample: Sample): Sample[] {
  const [route = "", query] = sample.path.split("?");
  const headers = Object.fromEntries(
    Object.entries(sample.headers).map(([name, value]) => [
      name,
      /idempoten|request-id/i.test(name) ? "{{uuid}}" : value,
    ]),
  );
  const versions = CHOICES.map((choices) => {
    const body = changedBody(sample.body, choices, route);
    if (body !== "") return { ...sample, headers, body };
    // Without a body, the payload is in the query or in the last segment.
    const path =
      query === undefined
        ? route.replace(/\/(sample|hello[\w%]*|test)$/i, "/$1-{{id}}")
        : `${route}?${changedPairs(query, choices, route)}`;
    return { ...sample, headers, path };
  });
  // An ID that was guessed from the source may have to be a UUID.
  const withUuids = sample.body.replace(/("\w*(?:id|Id|ID)": *)"sample"/g, '$1"{{uuid}}"');
  const all = [...versions, { ...sample, headers, body: withUuids }, { ...sample, headers }];
  const keyOf = ({ path, body }: Sample): string => `${path} ${body.replace(/\s/g, "")}`;
  return all.filter((one, i) => all.findIndex((other) => keyOf(other) === keyOf(one)) === i);
}
