/** Reports each request to a group, with its response and the group's state around it. */
import type { GroupApi, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { GroupProtocol } from "../../../protocol/messages/groups.ts";
import type { Bytes } from "../../../protocol/records.ts";
import type { BrokerConfig } from "../config.ts";
import type { ConsumerGroup } from "./consumer/consumer-group.ts";
import { TopicDirectory } from "./consumer/topic-directory.ts";
import type { Group, GroupState } from "./group.ts";
import type { CoordinatorParts, GroupTable } from "./group-table.ts";

type Api = GroupApi | "TxnOffsetCommit";

/** A group at one moment. The classic fields of a consumer group describe an empty group. */
export interface GroupSnapshot {
  readonly state: GroupState;
  readonly generation: number;
  readonly leaderId: string | null;
  readonly pending: readonly string[];
  readonly members: readonly {
    readonly memberId: string;
    readonly instanceId: string | null;
    readonly protocols: readonly GroupProtocol[];
    readonly assignment: Bytes;
  }[];
  readonly consumer: ConsumerGroup | null;
}

/** The ID and partition count of each topic that a coordinator knows, by name. */
export type KnownTopics = ReadonlyMap<string, { readonly id: string; readonly count: number }>;

/** A coordinator responds to a request for a group that it had loaded when the request arrived. */
export type GroupRequestAnswered<Of extends Api = Api> = {
  readonly [A in Of]: {
    readonly kind: "GroupRequestAnswered";
    readonly broker: number;
    readonly config: BrokerConfig;
    readonly group: string;
    readonly api: A;
    readonly body: RequestBody[A];
    readonly response: ResponseBody[A];
    /** Empty for a classic group. */
    readonly topics: KnownTopics;
    readonly before: GroupSnapshot;
    /** The state once the request was applied. Null if the group is gone or another request came between. */
    readonly after: GroupSnapshot | null;
  };
}[Of];

const NO_TOPICS: KnownTopics = new Map();

function snapshotOf(group: Group): GroupSnapshot {
  const { state, generation, leaderId, consumer } = group;
  const members = [...group.members.values()].map(
    ({ memberId, groupInstanceId: instanceId, protocols, assignment }) => {
      return { memberId, instanceId, protocols, assignment };
    },
  );
  const pending = [...group.pendingMembers.keys()];
  return { state, generation, leaderId, pending, members, consumer };
}

export class RequestSteps {
  readonly #parts: CoordinatorParts;
  readonly #table: GroupTable;
  #requests = 0;
  #topics: KnownTopics | null = null;

  constructor(parts: CoordinatorParts, table: GroupTable) {
    this.#parts = parts;
    this.#table = table;
  }

  topicsChanged(): void {
    this.#topics = null;
  }

  #knownTopics(): KnownTopics {
    const { metadata } = this.#parts;
    this.#topics ??= new Map(
      metadata.topicNames().flatMap((name) => {
        const id = new TopicDirectory(metadata).id(name);
        return id === null ? [] : [[name, { id, count: metadata.partitionCount(name) }] as const];
      }),
    );
    return this.#topics;
  }

  /** Runs `handle`, and reports its response before passing it to `respond`. */
  around<Response>(
    { api, body }: { readonly api: Api; readonly body: RequestBody[Api] },
    respond: (response: Response) => void,
    handle: (respond: (response: Response) => void) => void,
    found: Group | undefined = "groupId" in body ? this.#table.get(body.groupId) : undefined,
  ): void {
    const number = ++this.#requests;
    if (found === undefined || this.#table.admit(found.id) !== ErrorCode.NONE) {
      handle(respond);
      return;
    }
    const { context, config, brokerId: broker } = this.#parts;
    const group = found.id;
    const before = snapshotOf(found);
    const topics = found.consumer === null ? NO_TOPICS : this.#knownTopics();
    let after: GroupSnapshot | null | undefined;
    const applied = (): void => {
      if (after !== undefined) return;
      const now = this.#table.get(group);
      after = now !== undefined && number === this.#requests ? snapshotOf(now) : null;
    };
    handle((response) => {
      applied();
      const kind = "GroupRequestAnswered";
      const step = { kind, broker, config, group, api, body, response, topics, before, after };
      context.observeStep(step as GroupRequestAnswered);
      respond(response);
    });
    applied();
  }
}
