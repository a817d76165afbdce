// Switches the tabs that src/tabs.ts writes.
import { onContentUpdated } from "vitepress";
import { onMounted } from "vue";

const storageKey = "throng-languages";

/** The chosen languages, latest first. One is not enough: a reader may want Lua for the server and C# for the game. */
let chosen: string[] = [];

/** Makes the tabs of every page work. Call it in the theme's setup. */
export function useTabs() {
  onContentUpdated(showChosen);
  onMounted(() => {
    chosen = localStorage.getItem(storageKey)?.split(",") ?? [];
    showChosen();
    document.addEventListener("click", onClick);
    document.addEventListener("keydown", onKey);
  });
}

const tabOf = (event: Event) => (event.target as Element).closest<HTMLElement>(".tab-set [role=tab]");
const languageOf = (element: HTMLElement) => element.dataset.language ?? "";

function onClick(event: MouseEvent) {
  const tab = tabOf(event);
  if (tab) choose(tab);
}

function onKey(event: KeyboardEvent) {
  const tab = tabOf(event);
  if (!tab || event.altKey || event.metaKey) return; // those with an arrow go back or forward
  const first = tab.parentElement?.firstElementChild;
  const last = tab.parentElement?.lastElementChild;
  const next = {
    ArrowLeft: tab.previousElementSibling ?? last,
    ArrowRight: tab.nextElementSibling ?? first,
    Home: first,
    End: last,
  }[event.key];
  if (!(next instanceof HTMLElement)) return;
  event.preventDefault();
  next.focus();
  choose(next);
}

function choose(tab: HTMLElement) {
  chosen = [...new Set([languageOf(tab), ...chosen])];
  // The sets above this one change their heights, which would move it away from the pointer.
  const top = tab.getBoundingClientRect().top;
  showChosen();
  scrollBy(0, tab.getBoundingClientRect().top - top);
  localStorage.setItem(storageKey, chosen.join(","));
}

function showChosen() {
  for (const set of document.querySelectorAll(".tab-set")) {
    const tabs = [...set.querySelectorAll<HTMLElement>("[role=tab]")];
    const offered = tabs.map(languageOf);
    const language = chosen.find((language) => offered.includes(language)) ?? offered[0];
    for (const tab of tabs) {
      const selected = languageOf(tab) === language;
      tab.setAttribute("aria-selected", String(selected));
      tab.tabIndex = selected ? 0 : -1;
    }
    for (const panel of set.querySelectorAll<HTMLElement>("[role=tabpanel]")) {
      panel.hidden = languageOf(panel) !== language;
    }
  }
}
