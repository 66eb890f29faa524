/** The choice of light or dark. It is the reader's own, so it lasts for the browser's tab and is in no link. */
import { orElse } from "../../../util/or-else.ts";

const KEY = "kafka-trial-theme";

export function restoreTheme(): void {
  // A browser may deny storage to a page.
  const theme = orElse(() => sessionStorage.getItem(KEY), null);
  if (theme !== null) document.documentElement.dataset["theme"] = theme;
}

export function switchTheme(): void {
  const { dataset } = document.documentElement;
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const theme = (dataset["theme"] ?? system) === "dark" ? "light" : "dark";
  dataset["theme"] = theme;
  orElse(() => sessionStorage.setItem(KEY, theme), undefined);
  dispatchEvent(new Event("trial-theme"));
}
