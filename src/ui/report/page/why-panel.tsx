/** The three answers of `trial explain --why`. */
import type { JSX } from "preact";
import type { WhyAnswer, WhyReport } from "../files/why-report.ts";
import { EventList, type JumpProps } from "./event-list.tsx";
import { plural } from "./format.ts";
import { WhyPlot } from "./why-plot.tsx";

export function WhyPanel({ why, ...jump }: JumpProps & { readonly why: WhyReport }): JSX.Element {
  const ending = (name: WhyReport["unfinished"][number], empty: string): JSX.Element | false =>
    why.unfinished.includes(name) ? (
      <p class="unfinished">This experiment is unfinished. Raise --budget.</p>
    ) : (
      why[name].length === 0 && <p class="muted">{empty}</p>
    );
  return (
    <section class="panel why" aria-label="Experiments">
      <header>
        <h2>Harm: {why.harm}</h2>
        <span class="muted">
          {why.baseline !== null && `It occurs in ${why.baseline} other timings. `}
          The answers come from {plural(why.reruns, "rerun")}.
        </span>
      </header>
      <div class="questions">
        <section class="when">
          <h3>When did it become inevitable?</h3>
          <div class="curves">
            {why.curves.map((curve) => (
              <WhyPlot key={curve.faults} curve={curve} {...jump} />
            ))}
          </div>
          {ending("curves", "There is nothing to plot.")}
        </section>
        <section class="needed">
          <h3>Which faults were needed?</h3>
          <Answers answers={why.faults} {...jump} />
          {ending("faults", "The reruns did not repeat the harm.")}
        </section>
        <section class="remedies">
          <h3>What would a change do?</h3>
          <Answers answers={why.remedies} {...jump} />
          {ending("remedies", "No setting is left to try.")}
        </section>
      </div>
    </section>
  );
}

function Answers({
  answers,
  ...jump
}: JumpProps & { readonly answers: readonly WhyAnswer[] }): JSX.Element {
  return (
    <dl class="summary">
      {answers.flatMap(({ label, isDecisive, subject, details }, i) => [
        <dt key={`label ${i}`} class={isDecisive ? "decisive" : undefined}>
          {label}
        </dt>,
        <dd key={i}>
          {typeof subject === "string" ? (
            <p>{subject}</p>
          ) : (
            <EventList events={subject} {...jump} />
          )}
          {details.map((detail) => (
            <p key={detail} class="muted">
              {detail}
            </p>
          ))}
        </dd>,
      ])}
    </dl>
  );
}
