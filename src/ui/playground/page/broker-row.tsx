/** A broker's row: its state, its view of the cluster and its replica of each partition. */
import type { Partition, Replica } from "../engine/tape.ts";
import { type Sight, useShared } from "./context.ts";
import { LogLane } from "./log-lane.tsx";

interface Props {
  readonly sight: Sight;
  readonly id: number;
}

export function BrokerRow({ sight, id }: Props) {
  const { texts, say } = useShared();
  const { frame } = sight;
  const life = frame.lives[`b${id}`] ?? "down";
  const held = frame.partitions.flatMap((partition) => {
    const replica = partition.replicas.find(({ broker }) => broker === id);
    return replica === undefined ? [] : [{ partition, replica }];
  });
  const leads = held.some(({ replica }) => replica.role === "leader");
  const name = say(texts.ui.broker, { value: id });
  return (
    <section
      class={`row broker ${life} ${leads && life === "up" ? "leads" : ""}`}
      aria-label={name}
      data-broker={id}
    >
      <div class="who">
        <h3>
          {name} <Role sight={sight} id={id} held={held} />
        </h3>
        <Belief sight={sight} id={id} held={held} />
        <Tools sight={sight} id={id} />
      </div>
      <Wire at={`b${id}`} />
      <div class={sight.columns > 1 ? "what pairs" : "what"}>
        {held.length === 0 ? <p class="soft">{texts.ui.empty}</p> : null}
        {held.map(({ partition, replica }) => (
          <LogLane
            key={`${partition.topic}-${partition.partition}`}
            partition={partition}
            replica={replica}
            room={sight.room}
            label={labelOf(partition, frame.partitions)}
          />
        ))}
      </div>
    </section>
  );
}

/**
 * Returns the partition number, with the topic if there are several. Empty if there is only one
 * partition.
 */
export function labelOf({ topic, partition }: Partition, all: readonly Partition[]): string {
  if (all.length === 1) return "";
  return all.every((one) => one.topic === topic) ? String(partition) : `${topic}-${partition}`;
}

export function Wire({ at }: { readonly at: string }) {
  return (
    <div class="wire" aria-hidden="true">
      <i data-at={at} />
    </div>
  );
}

interface Held {
  readonly partition: Partition;
  readonly replica: Replica;
}

function Role({ sight: { frame }, id, held }: Props & { readonly held: readonly Held[] }) {
  const { ui } = useShared().texts;
  const life = frame.lives[`b${id}`];
  if (life !== "up")
    return <span class="badge bad">{life === "paused" ? ui.paused : ui.down}</span>;
  const cut = frame.cut.some((whom) => whom.split(",").includes(`b${id}`));
  const isLeader = held.some(({ replica }) => replica.role === "leader");
  const follows = held.some(({ replica }) => replica.role === "follower");
  const role = isLeader ? ui.leads : follows ? ui.follows : ui.none;
  return (
    <>
      <span class={isLeader ? "badge leader" : "badge"}>{role}</span>
      {cut ? <span class="badge bad">{ui.isCut}</span> : null}
    </>
  );
}

/**
 * Shows the broker's view, highlighted if stale. For a broker that is down, shows the others' view
 * of it.
 */
function Belief({ sight: { frame }, id, held }: Props & { readonly held: readonly Held[] }) {
  const { texts, say } = useShared();
  const { ui } = texts;
  if (held.length === 0) return null;
  const counted = held.some(({ partition }) => partition.isr.includes(id));
  if (frame.lives[`b${id}`] !== "up") {
    return (
      <p class={counted ? "belief wrong" : "belief"}>
        {counted ? ui.countsAsInSync : ui.outOfSync}
      </p>
    );
  }
  const stale = held.find(
    ({ partition, replica }) => replica.role !== "none" && replica.epoch < partition.epoch,
  );
  if (stale !== undefined) {
    return <p class="belief wrong">{say(ui.stale, { count: stale.replica.epoch })}</p>;
  }
  const lead = held.length === 1 && held[0]?.replica.role === "leader" ? held[0].replica : null;
  if (lead !== null) {
    return (
      <p class="belief">
        {say(ui.believes, { value: [...lead.isr].sort().join(", "), count: lead.epoch })}
      </p>
    );
  }
  const all = held.every(({ partition }) => partition.isr.includes(id));
  return <p class="belief">{all ? ui.inSync : ui.outOfSync}</p>;
}

function Tools({ sight: { frame }, id }: Props) {
  const { session, texts, say } = useShared();
  const { ui } = texts;
  const node = `b${id}`;
  const life = frame.lives[node];
  const whom = frame.cut.find((one) => one.split(",").includes(node));
  const name = say(ui.broker, { value: id });
  const tool = (label: string, command: string) => (
    <button
      type="button"
      aria-label={`${name}: ${label}`}
      onClick={() => void session.act(command)}
    >
      {label}
    </button>
  );
  return (
    <p class="tools">
      {life === "down" ? tool(ui.start, `start ${node}`) : tool(ui.kill, `kill ${node}`)}
      {life === "up" ? tool(ui.pauseIt, `pause ${node}`) : null}
      {life === "paused" ? tool(ui.resume, `resume ${node}`) : null}
      {whom !== undefined
        ? tool(ui.heal, `heal ${whom}`)
        : life === "up"
          ? tool(ui.cut, `cut ${node}`)
          : null}
    </p>
  );
}
