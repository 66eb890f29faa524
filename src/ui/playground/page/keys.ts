/** Keyboard shortcuts. Every action also has a button. */
import { useEffect } from "preact/hooks";
import { PRODUCER } from "../state/settings.ts";
import type { Session } from "./session.ts";

export function useKeys(session: Session): void {
  useEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      const target = event.target as HTMLElement;
      if (/^(INPUT|SELECT|TEXTAREA|PRE)$/.test(target.tagName) || target.closest("dialog")) return;
      const onButton = /^(BUTTON|A|SUMMARY)$/.test(target.tagName);
      if ((event.key === " " && onButton) || !carryOut(session, event.key)) return;
      event.preventDefault();
    };
    addEventListener("keydown", pressed);
    return () => removeEventListener("keydown", pressed);
  }, [session]);
}

/** Returns whether the key was handled. */
function carryOut(session: Session, key: string): boolean {
  const { frame } = session;
  if (key === " ") session.toggle();
  else if (key === "ArrowRight") session.move(1);
  else if (key === "ArrowLeft") session.move(-1);
  else if (frame === null) return false;
  else if (key.toLowerCase() === "s" && session.story === null && PRODUCER in frame.clients) {
    void session.send();
  } else if (/^[1-5]$/.test(key) && frame.brokers.includes(Number(key))) {
    const node = `b${key}`;
    void session.act(({ lives }) => `${lives[node] === "down" ? "start" : "kill"} ${node}`);
  } else return false;
  return true;
}
