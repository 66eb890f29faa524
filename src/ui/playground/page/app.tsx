/** The page layout: lesson, status sentence, board and timeline. */
import { useCallback, useEffect, useMemo, useReducer } from "preact/hooks";
import { lastAt } from "../state/course.ts";
import { LANGUAGES, languageOf } from "../texts/languages.ts";
import { problemWords } from "../texts/wording.ts";
import { Board } from "./board.tsx";
import { type Painter, SharedContext } from "./context.ts";
import { Header } from "./header.tsx";
import { useKeys } from "./keys.ts";
import { LessonPanel } from "./lesson-panel.tsx";
import type { Session } from "./session.ts";
import { StoryPanel } from "./story-panel.tsx";
import { TimeBar } from "./time-bar.tsx";
import { MoreActions, WhatIf } from "./what-if.tsx";

/** A render key. The page depends only on this and on the session's own change events. */
function moment({ runs, player }: Session): string {
  const { t } = player;
  const places = runs.sides.map(({ course, sights }) =>
    [
      lastAt(course.frames, t, (frame) => frame.t),
      lastAt(course.news, t, (news) => news.t),
      sights.flyingAt(t).length,
    ].join(),
  );
  return `${places.join(" ")} ${player.playing} ${player.skips > 500_000} ${Math.floor(t / 1_000_000)}`;
}

function usePicture(session: Session): (painter: Painter) => () => void {
  const [, draw] = useReducer((count: number) => count + 1, 0);
  const painters = useMemo(() => new Set<Painter>(), []);
  useEffect(() => {
    let last = performance.now();
    let shown = "";
    let request = requestAnimationFrame(function tick(now) {
      session.tick(Math.min(50, now - last));
      last = now;
      const key = moment(session);
      if (key !== shown) draw(0);
      shown = key;
      for (const painter of painters) painter();
      request = requestAnimationFrame(tick);
    });
    const end = session.subscribe(() => draw(0));
    // The session may have changed before this subscription.
    draw(0);
    return () => {
      cancelAnimationFrame(request);
      end();
    };
  }, [session, painters]);
  return useCallback(
    (painter: Painter) => {
      painters.add(painter);
      return () => painters.delete(painter);
    },
    [painters],
  );
}

export function App({ session }: { readonly session: Session }) {
  const onFrame = usePicture(session);
  const { place, runs, problem } = session;
  const language = languageOf(place.language, navigator.languages);
  const texts = LANGUAGES[language] ?? (LANGUAGES["en"] as (typeof LANGUAGES)[string]);
  useEffect(() => {
    document.documentElement.lang = language;
    document.title = texts.ui.title;
  }, [language, texts]);
  useKeys(session);
  const { embed, lesson, story } = place;
  const shared = useMemo(() => ({ session, texts }), [session, texts]);
  const states = {
    wide: embed || place.versus !== null,
    pair: runs.sides.length > 1,
    busy: session.busy,
    playing: session.player.playing,
  };
  const classes = Object.entries(states).flatMap(([name, is]) => (is ? name : []));
  return (
    <SharedContext.Provider value={shared}>
      {embed ? null : <Header language={language} />}
      <main class={classes.join(" ")}>
        {embed ? null : story === null ? (
          <LessonPanel key={lesson ?? "free"} />
        ) : (
          <StoryPanel key={story.id} />
        )}
        <div class="stage">
          {session.isForeign ? <p class="soft">{texts.ui.otherBuild}</p> : null}
          <div class="boards">
            {runs.sides.map((side, i) => (
              <Board key={i} side={side} onFrame={onFrame} />
            ))}
          </div>
          {embed || lesson === null ? null : <WhatIf key={lesson} />}
          {embed || story !== null ? null : <MoreActions />}
        </div>
      </main>
      <TimeBar onFrame={onFrame}>
        {problem === null ? null : (
          <p class="problem tools" role="alert">
            <span>{problemWords(texts, problem)}</span>
            <button type="button" onClick={() => session.dismiss()}>
              {texts.ui.close}
            </button>
          </p>
        )}
      </TimeBar>
    </SharedContext.Provider>
  );
}
