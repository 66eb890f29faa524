/** Renders everything that `trial list` knows as one HTML reference page. */

export interface Entry {
  readonly name: string;
  readonly description: string;
  readonly [more: string]: unknown;
}

const ENTITIES: { readonly [character: string]: string } = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

const html = (text: string) => text.replace(/[&<>"]/g, (one) => ENTITIES[one] as string);
const anchor = (section: string, name: string) => `${section}-${name.replace(/[^\w.-]+/g, "-")}`;

const STYLE = `:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem; }
nav a { margin-right: 1rem; }
dt { font-weight: 600; margin-top: 0.8rem; }
dd { margin: 0; }
small { opacity: 0.7; }`;

/** `sections` has the shape of `trial list --json`. */
export function referencePage(
  sections: { readonly [section: string]: readonly Entry[] },
  version: string,
): string {
  const names = Object.keys(sections);
  const links = names.map((name) => `<a href="#${name}">${name}</a>`).join("");
  const parts = names.map((section) => {
    const entries = (sections[section] ?? []).map((entry) => {
      const id = anchor(section, entry.name);
      const more = detailsOf(entry);
      const details = more === "" ? "" : `<br><small>${html(more)}</small>`;
      return `<dt id="${id}">${html(entry.name)}</dt><dd>${html(entry.description)}${details}</dd>`;
    });
    return `<h2 id="${section}">${section}</h2>\n<dl>\n${entries.join("\n")}\n</dl>`;
  });
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>kafka-trial ${html(version)}: reference</title>
<style>${STYLE}</style>
<h1>kafka-trial ${html(version)}</h1>
<nav>${links}</nav>
${parts.join("\n")}
</html>
`;
}

/** Formats an entry's remaining text fields. */
function detailsOf({ name: _, description: __, ...more }: Entry): string {
  return Object.entries(more)
    .flatMap(([field, value]) => {
      const text = Array.isArray(value) ? value.map(String).join(", ") : value;
      return typeof text === "string" && text !== "" ? [`${field}: ${text}`] : [];
    })
    .join("; ");
}
