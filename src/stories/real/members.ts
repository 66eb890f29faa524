/** Members of groups as processes of their own, and what an operator asks of a group. */
import { CONSUMER_DEFAULTS } from "../../model/clients/config.ts";
import { MemberEvent, placesWords } from "../member-events.ts";
import { groupOf, type Stage } from "./stage.ts";
import { attempt, type Words } from "./words.ts";

/** A group is at rest when nothing has changed for so long, as in the simulator. */
const AT_REST_MS = 2000;

export function memberCommand(stage: Stage, words: Words): string[] {
  const name = words.word("a name such as m1");
  const topics = words.word("a topic").split(",");
  const group = words.option("group");
  const commit = words.option("commit") ?? "after";
  const workMs = words.duration("work", 0) / 1000;
  const own = words.configuration(CONSUMER_DEFAULTS);
  const assignors = own["partition.assignment.strategy"];
  if (typeof assignors === "string") {
    own["partition.assignment.strategy"] = assignors.split(",").map(classOf).join(",");
  }
  const settings = {
    "auto.offset.reset": "earliest",
    ...own,
    "group.id": group,
    "enable.auto.commit": String(commit === "auto"),
  };
  const plan = { name, topics, commit, workMs, settings };
  stage.members.set(name, { plan, news: new MemberEvent() });
  stage.cluster.addMember(name);
  startMember(stage, name);
  return [];
}

/** Kafka's configuration names assignors by class: CooperativeStickyAssignor is `cooperative-sticky`. */
function classOf(assignor: string): string {
  const name = assignor.trim() === "roundrobin" ? "round-robin" : assignor.trim();
  const words = name.split("-").map((word) => word.charAt(0).toUpperCase() + word.slice(1));
  return `org.apache.kafka.clients.consumer.${words.join("")}Assignor`;
}

/** Nothing for who is no member. */
export function startMember(stage: Stage, name: string): void {
  const member = stage.members.get(name);
  if (member !== undefined) stage.cluster.call(name, "member", member.plan);
}

type TopicPartition = { readonly topic: string; readonly partition: number };
type Told =
  | { readonly change: "assigned" | "gives up" | "has lost"; readonly partitions: TopicPartition[] }
  | (TopicPartition & {
      readonly change: "processed";
      readonly offset: number;
      readonly value: string;
    })
  | { readonly change: "failed"; readonly error: string };

/** Waits for as much as the simulator had. */
export function newsCommand(stage: Stage, words: Words, simulated: readonly string[]): string[] {
  const name = words.word("a member");
  const news = stage.members.get(name)?.news ?? new MemberEvent();
  const size = (lines: readonly string[]) => lines.join(" ").split(" ").length;
  const end = stage.cluster.nowMs + 20_000;
  for (;;) {
    for (const reported of stage.cluster.call(name, "news", {}) as readonly Told[]) {
      if (reported.change === "processed")
        news.processed(reported, reported.offset, reported.value);
      else if (reported.change === "failed") news.failed(reported.error);
      else news.changed(reported.change, reported.partitions);
    }
    if (size(news.look(name)) >= size(simulated) || stage.cluster.nowMs > end)
      return news.tell(name);
    stage.cluster.pass(200);
  }
}

export function showGroup(stage: Stage, words: Words): string[] {
  const { state, assignor, members } = groupOf(stage.cluster, words.word("a group"));
  const shares = members
    .map(({ clientId, partitions }) => `${clientId} ${placesWords(partitions)}`)
    .sort();
  const what = assignor === "" ? state : `${state}, ${assignor}`;
  return [shares.length === 0 ? what : `${what}: ${shares.join("; ")}`];
}

export function showOffsets(stage: Stage, words: Words): string[] {
  const group = words.word("a group");
  type Committed = readonly (TopicPartition & { readonly offset: number })[];
  const found = stage.cluster.client("offsets", { group }) as Committed;
  const offsets = found.map(({ topic, partition, offset }) => `${topic}-${partition}@${offset}`);
  return [offsets.length === 0 ? "nothing committed" : offsets.sort().join(" ")];
}

export function deleteGroupCommand(stage: Stage, words: Words): string[] {
  const group = words.word("a group");
  return [stage.cluster.client("deleteGroup", { group }) as string];
}

export function resetOffsetsCommand(stage: Stage, words: Words): string[] {
  const [group, to] = [words.word("a group"), words.word("a position")];
  return [stage.cluster.client("resetOffsets", { group, to }) as string];
}

/** For `wait group billing m1,m2`. */
export function groupSettled(stage: Stage, group: string, names: string): () => boolean {
  const wanted = names.split(",").sort().join(",");
  let since: number | null = null;
  let before = "";
  return () => {
    // While its coordinator fails nobody can say anything of a group.
    const found = attempt(() => groupOf(stage.cluster, group), null);
    const { state, members } = found ?? { state: "", members: [] };
    const now = JSON.stringify([state, members]);
    const present = members.map(({ clientId }) => clientId).sort();
    const fits = state === (names === "" ? "Empty" : "Stable") && present.join(",") === wanted;
    if (!fits || now !== before) since = fits ? stage.cluster.nowMs : null;
    before = now;
    return since !== null && stage.cluster.nowMs - since >= AT_REST_MS;
  };
}
