/** The totals of each cluster's records. They stay in view next to the timeline. */
import { useShared } from "./context.ts";
import { sideName } from "./side-name.ts";

const FIGURES = ["acknowledged", "read", "lost", "duplicated"] as const;

export function Totals() {
  const { session, texts } = useShared();
  const { live } = session.runs;
  return (
    <div class="all-totals">
      {live.map((side, i) => {
        const totals = side.course.frameAt(session.player.t)?.totals;
        return totals === undefined ? null : (
          <p key={i} class="totals">
            {live.length > 1 ? <strong>{sideName(session, side, texts)}</strong> : null}
            {FIGURES.map((name) => {
              const isHarm = (name === "lost" || name === "duplicated") && totals[name] > 0;
              return (
                <span key={name} class={isHarm ? "bad" : ""} data-total={name}>
                  <b>{totals[name]}</b> {texts.totals[name]}
                </span>
              );
            })}
          </p>
        );
      })}
    </div>
  );
}
