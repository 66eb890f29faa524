/** The controller and dashboard rows. */
import { inMode } from "../state/comparison.ts";
import { gaugesOf } from "../state/gauges.ts";
import { labelOf, Wire } from "./broker-row.tsx";
import { type Sight, useShared } from "./context.ts";

export function DecidersRow({ sight }: { readonly sight: Sight }) {
  const { session, texts, say } = useShared();
  const { ui } = texts;
  const { frame } = sight;
  const machines = Object.keys(frame.lives).filter((name) => /^(ctl|zk)\d/.test(name));
  const isZooKeeper = frame.settings.mode === "zookeeper";
  const title = isZooKeeper ? ui.zookeeper : ui.controllers;
  return (
    <section class="row deciders" aria-label={title}>
      <div class="who">
        <h3>{title}</h3>
        {isZooKeeper && frame.controller !== null ? (
          <p class="belief">
            {say(ui.controllerIs, { brokers: [Number(frame.controller.slice(1))] })}
          </p>
        ) : null}
        <p class="belief">{ui.decisions}</p>
      </div>
      <Wire at="deciders" />
      <div class="what">
        <Decisions sight={sight} />
        <ul class="machines">
          {machines.map((name) => {
            const life = frame.lives[name] ?? "down";
            const up = life === "up";
            const state =
              life !== "up" ? ui[life] : name === frame.controller ? ui.active : ui.standby;
            const verb = up ? "kill" : life === "paused" ? "resume" : "start";
            const label = ui[verb];
            return (
              <li key={name} class={up ? "" : "gone"}>
                <b>{name}</b>
                {isZooKeeper && up ? "" : ` ${state}`}
                <button
                  type="button"
                  aria-label={`${name}: ${label}`}
                  onClick={() =>
                    void session.act(({ settings }) => `${verb} ${inMode(name, settings.mode)}`)
                  }
                >
                  {label}
                </button>
              </li>
            );
          })}
        </ul>
      </div>
    </section>
  );
}

function Decisions({ sight: { frame } }: { readonly sight: Sight }) {
  const { texts, say } = useShared();
  const { ui } = texts;
  return (
    <ul class="decisions">
      {frame.partitions
        .map((one) => ({ ...one, label: labelOf(one, frame.partitions) }))
        .map(({ topic, partition, leader, isr, label }) => (
          <li key={`${topic}-${partition}`} class={leader < 0 ? "bad" : ""}>
            {label === "" ? null : <span class="number">{label}</span>}
            {leader < 0
              ? ui.decidedNobody
              : say(ui.decided, { brokers: [leader], value: [...isr].sort().join(", ") })}
          </li>
        ))}
    </ul>
  );
}

export function DashboardRow({ sight: { frame } }: { readonly sight: Sight }) {
  const { ui } = useShared().texts;
  return (
    <section class="row dashboard" aria-label={ui.dashboard}>
      <div class="who">
        <h3>{ui.dashboard}</h3>
      </div>
      <div class="wire" />
      <dl class="what gauges">
        {gaugesOf(frame, ui.groupLag).map(({ name, value, alarm }) => (
          <div key={name} class={alarm ? "alarm" : ""}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
