/** The page header: lessons, glossary, language selector and share link. */
import { useEffect, useRef, useState } from "preact/hooks";
import { LANGUAGES } from "../texts/languages.ts";
import { useShared } from "./context.ts";
import { Words } from "./glossary.tsx";
import { Questions } from "./questions.tsx";

export function Header({ language }: { readonly language: string }) {
  const { texts, session } = useShared();
  const questions = useRef<HTMLDialogElement>(null);
  const words = useRef<HTMLDialogElement>(null);
  const [copy, setCopy] = useState<"copied" | "refused" | null>(null);
  const share = async () => {
    const link = session.share();
    try {
      // An insecure page has no clipboard at all, which throws too.
      await navigator.clipboard.writeText(link);
      setCopy("copied");
    } catch {
      setCopy("refused");
    }
  };
  useEffect(() => {
    const timer = setTimeout(() => setCopy(null), copy === "copied" ? 1600 : 10_000);
    return () => clearTimeout(timer);
  }, [copy]);
  return (
    <header>
      <p class="brand">
        <strong>kafka-trial</strong> <span>play</span>
      </p>
      <button type="button" onClick={() => questions.current?.showModal()}>
        {texts.ui.questions}
      </button>
      <button type="button" onClick={() => words.current?.showModal()}>
        {texts.ui.words}
      </button>
      <span class="grow" />
      <select
        aria-label={texts.ui.language}
        value={language}
        onChange={(event) => session.show({ language: event.currentTarget.value })}
      >
        {Object.entries(LANGUAGES).map(([code, { language: name }]) => (
          <option key={code} value={code} lang={code}>
            {name}
          </option>
        ))}
      </select>
      <button type="button" onClick={share}>
        {copy === "copied" ? texts.ui.copied : texts.ui.share}
      </button>
      {copy === "refused" ? (
        <p class="problem" role="alert">
          {texts.ui.notCopied}
        </p>
      ) : null}
      <Questions dialog={questions} />
      <Words dialog={words} />
    </header>
  );
}
