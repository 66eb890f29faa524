/** Rewords the sentences in a bundle of the product, differently at each place where one is written. */
import { readdirSync, readFileSync } from "node:fs";
import { parseAst } from "vitest/node";
import { SOURCE_FOLDERS } from "../../../scripts/subjects.ts";

/** The code between a check and the screen. Elsewhere, words are also syntax or bytes on the wire. */
const REWORDED =
  /^(src\/(checks|trial|analysis|observe|cluster|workloads(?!\/probes)|campaign|advice|ui|cli|api)|extensions\/(audit|\w[\w-]*\/(cli|screens)|services\/(host|twins|scenarios)|real-kafka\/(confirm|first-difference)))\//;

/** Words that are data. */
const NOT_SENTENCES = [
  // The keys and values of the last records, which include their client's name.
  /last words|^a new producer$/,
  // The names of places in a scenario's `effects`.
  /^(topic|output of) $/,
  // The syntax of flags and commands.
  /^-|^[\w-]+ [<[]/,
];

/** The members of union types, such as `"final reads"`. The compiler keeps their uses in step. */
function unionMembers(): string[] {
  const paths = SOURCE_FOLDERS.flatMap((folder) =>
    readdirSync(folder, { recursive: true }).map((path) => `${folder}/${path}`),
  ).filter((path) => /(?<!test)\.ts$/.test(path));
  return paths.flatMap((path) =>
    [...readFileSync(path, "utf8").matchAll(/ \| "([^"\n]+)"|"([^"\n]+)" \| /g)].map(
      ([, after, before]) => after ?? before,
    ),
  );
}

function* textsIn(node, keys: Set<string>) {
  if (node.type === "Property" && node.key.type === "Literal") keys.add(node.key.value);
  if (node.type === "TemplateElement" || typeof node.value === "string") yield node;
  for (const child of Object.values(node))
    if (typeof child === "object" && child !== null) yield* textsIn(child, keys);
}

/**
 * Turns `has no leader` into `SAH7 ON7 REDAEL7`, with another number at each place. So no pattern matches
 * it, no copy of it is equal, and nothing is left of it without its digits. `bundle` must not be minified.
 */
export function reword(bundle: string): { readonly code: string; readonly places: number } {
  const modules = [...bundle.matchAll(/^\/\/ (\S+\.\w+)$/gm)];
  const names = new Set(unionMembers());
  const texts = [...textsIn(parseAst(bundle), names)].sort((a, b) => a.start - b.start);
  let [code, copied, places] = ["", 0, 0];
  for (const { start, end, value } of texts) {
    const text: string = value.raw ?? value;
    const hasWords = /[a-z]{2}[,:;]? | [a-z]{2}/.test(text);
    if (!hasWords || names.has(text) || NOT_SENTENCES.some((form) => form.test(text))) continue;
    if (!REWORDED.test(modules.findLast(({ index }) => index < start)?.[1] ?? "")) continue;
    places++;
    code += bundle.slice(copied, start);
    code += bundle
      .slice(start, end)
      .replace(/\\(?:u....|x..|.)|([a-z]+)/gi, (sequence, word) =>
        word ? `${[...word.toUpperCase()].reverse().join("")}${places}` : sequence,
      );
    copied = end;
  }
  return { code: code + bundle.slice(copied), places };
}
