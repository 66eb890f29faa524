/** docs/reference/glossary.md, generated from the definitions that `trial explain` prints. */
import { TERM_SECTIONS, TERMS } from "../../src/cli/help/terms.ts";
import * as md from "./markdown.ts";

const INTRODUCTION = `The first table has the terms that you need to run scenarios and write properties. \`npx --no -- trial explain WORD\` prints the same
definitions, and also explains Kafka's terms and any label or code on a screen.`;

export function glossaryPage(): md.Page {
  const sections = Object.entries(TERM_SECTIONS).flatMap(([heading, terms]) => [
    `## ${heading}`,
    md.table(["Term", "Meaning"], Object.entries(terms)),
  ]);
  return {
    text: md.pageText("Glossary", [INTRODUCTION, ...sections]),
    undescribed: Object.keys(TERMS).filter((term) => TERMS[term] === ""),
  };
}
