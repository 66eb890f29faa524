/** The ACLs and client quotas of each control plane, as entries with the same names. */
import type { NoOpRecord } from "../../../src/model/protocol/metadata-records.ts";
import { orElse } from "../../../src/util/or-else.ts";

type Entry = readonly [name: string, value: string];

// ZooKeeper has these names where KRaft has their positions.
const RESOURCES = "Unknown Any Topic Group Cluster TransactionalId DelegationToken User".split(" ");
const PERMISSIONS = "Unknown Any Deny Allow".split(" ");
const OPERATIONS =
  `Unknown Any All Read Write Create Delete Alter Describe ClusterAction DescribeConfigs
  AlterConfigs IdempotentWrite CreateTokens DescribeTokens`.split(/\s+/);
const PREFIXED = 4;

const ACL_PATH = /^\/kafka-acl(-extended\/prefixed)?\/(\w+)\/(.+)$/;
const QUOTA_PATH = /^\/config(?:\/users\/([^/]+))?(?:\/clients\/([^/]+))?(?:\/ips\/([^/]+))?$/;
const ENTITIES = ["user", "client-id", "ip"];
const DEFAULT_ENTITY = "<default>";

interface StoredAcl {
  readonly principal: string;
  readonly host: string;
  readonly operation: string;
  readonly permissionType: string;
}

function aclEntry(resource: string, isPrefixed: boolean, acl: StoredAcl): Entry {
  const rule = `${acl.permissionType} ${acl.operation}`.toLowerCase();
  const pattern = `${isPrefixed ? "prefixed " : ""}${resource}`;
  return [`"${rule}" of ${acl.principal} from ${acl.host} on ${pattern}`, "an ACL"];
}

/** `names` is in the order of ENTITIES. */
function quotaName(key: string, names: readonly (string | undefined)[]): string {
  const parts = ENTITIES.flatMap((type, i) =>
    names[i] === undefined ? [] : `${type} ${names[i]}`,
  );
  return `${key} of ${parts.join(" with ")}`;
}

function entriesAt(path: string, data: string): Entry[] {
  const [, prefixed, type, name] = ACL_PATH.exec(path) ?? [];
  if (type !== undefined) {
    const acls: StoredAcl[] = JSON.parse(data).acls;
    return acls.map((acl) => aclEntry(`${type} ${name}`, prefixed !== undefined, acl));
  }
  const names = QUOTA_PATH.exec(path)
    ?.slice(1)
    .map((part) => part && decodeURIComponent(part));
  if (names === undefined) return [];
  // A user's znode also holds its credentials.
  return Object.entries(JSON.parse(data).config)
    .filter(([key]) => !key.startsWith("SCRAM-"))
    .map(([key, value]) => [quotaName(key, names), `${Number(value)}`]);
}

export function rulesInZooKeeper(znodes: ReadonlyMap<string, string>): Entry[] {
  return [...znodes].flatMap(([path, data]) =>
    data === "" ? [] : orElse((): Entry[] => entriesAt(path, data), [[path, "unreadable data"]]),
  );
}

export class RulesInKRaft {
  /** An ACL's key is its ID, and a quota's key is its name. */
  readonly entries = new Map<string, Entry>();

  apply({ acl, removedAcl, quota }: NoOpRecord): void {
    if (removedAcl !== undefined) this.entries.delete(removedAcl);
    if (acl !== undefined) {
      const resource = `${RESOURCES[acl.resourceType]} ${acl.resourceName}`;
      const stored = {
        ...acl,
        operation: `${OPERATIONS[acl.operation]}`,
        permissionType: `${PERMISSIONS[acl.permissionType]}`,
      };
      this.entries.set(acl.id, aclEntry(resource, acl.patternType === PREFIXED, stored));
    }
    if (quota === undefined) return;
    const parts = ENTITIES.map((type) =>
      quota.entity.find(({ entityType }) => entityType === type),
    );
    const name = quotaName(
      quota.key,
      parts.map((part) => part && (part.entityName ?? DEFAULT_ENTITY)),
    );
    if (quota.remove) this.entries.delete(name);
    else this.entries.set(name, [name, `${quota.value}`]);
  }
}
