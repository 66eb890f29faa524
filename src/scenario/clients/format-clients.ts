/** Names a scenario's client library. Report pages use this, and must not load the schema. */
import type { Clients } from "./clients-schema.ts";

/** Such as `franz-go 1.22.4`, or the name of the user's driver. */
export function formatClients({ library, version, patch, module, command }: Clients): string {
  if (library === undefined) return command?.join(" ") ?? module?.split("/").at(-1) ?? "";
  return `${library} ${version}${patch === undefined ? "" : " with a patch"}`;
}
