/** Finds the codes, such as `C-8`, that a page uses without saying what they stand for. */
import { waiversOf } from "../../src/checks/waivers/table.ts";
import { CLAIMS } from "../../src/validate/claims/catalogue.ts";

const CODE = /\b[CK]-\d+[a-z]?\b/g;

/** The names of a code: its waivers, and the statement of its claim. */
export function namesOf(code: string): string[] {
  const claims = CLAIMS.filter(({ id }) => id === code);
  return [
    ...waiversOf(code).map(({ id }) => id),
    ...claims.map(({ description }) => description.replace(/\.$/, "")),
  ];
}

/** A code is named if, somewhere on the page, one paragraph, list item or table row has both it and a name. */
export function unnamedCodes(page: string): string[] {
  const plain = (text: string) => text.replaceAll("`", "").replace(/\s+/g, " ").toLowerCase();
  const passages = page.split(/\n\n|\n(?=\||- )/);
  const isNamedIn = (passage: string, code: string) =>
    passage.match(CODE)?.includes(code) &&
    namesOf(code).some((name) => plain(passage).includes(plain(name)));
  return [...new Set(page.match(CODE))].filter(
    (code) => !passages.some((passage) => isNamedIn(passage, code)),
  );
}
