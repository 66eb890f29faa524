/** Finds the Kubernetes resources that a shell script applies from here-documents. */

export const SCRIPT = /\.(sh|bash)$/;
const HERE_DOCUMENT = /<<(-?) *["'\\]?(\w+)["']?.*\n([\s\S]*?)^\t*\2$/gm;

/** Returns the resources as YAML, each on its line in the script, or null if none is an operator's Kafka resource. */
export function resourcesIn(script: string): string | null {
  const rows = script.split("\n").map(() => "");
  for (const { 1: stripsTabs, 3: body = "", index } of script.matchAll(HERE_DOCUMENT)) {
    const text = stripsTabs ? body.replace(/^\t+/gm, "") : body;
    if (!/^kind: *(Kafka(NodePool|Topic)?|KRaftController|Zookeeper) *$/m.test(text)) continue;
    const own = ["---", ...text.split("\n")];
    rows.splice(script.slice(0, index).split("\n").length - 1, own.length, ...own);
  }
  return rows.some(Boolean) ? rows.join("\n") : null;
}
