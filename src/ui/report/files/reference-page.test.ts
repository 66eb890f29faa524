/** Tests that the reference page lists every name and escapes all text. */
import { expect, test } from "vitest";
import { referencePage } from "./reference-page.ts";

test("each entry has an anchor, and its description is escaped", () => {
  const entry = { name: "isr(t-0) is 1", description: "a < b & c", source: "KIP-1", tier: 2 };
  const page = referencePage({ moments: [entry] }, "1.0");
  expect(page).toContain('<dt id="moments-isr-t-0-is-1">isr(t-0) is 1</dt>');
  expect(page).toContain("a &lt; b &amp; c<br><small>source: KIP-1</small>");
});
