import type { MarkdownRenderer } from "vitepress";

type Token = ReturnType<MarkdownRenderer["parse"]>[number];

/** An example in one language. */
interface Tab {
  language: string;
  fence: Token;
}

const label = /^\*\*(TypeScript|Lua|Go|C#|GDScript)\*\*$/;

/** A tab's tokens are the start, text and end of a paragraph, and a fence. */
const tokensPerTab = 4;

/** Turns adjacent pairs of a bold language name and a fence into tabs, which theme/tabs.ts then switches. */
export function languageTabs(md: MarkdownRenderer) {
  md.core.ruler.push("tabs", (state) => {
    const html = (content: string) => Object.assign(new state.Token("html_block", "", 0), { content });
    for (let start = 0; start < state.tokens.length; start++) {
      const tabs = tabsAt(state.tokens, start);
      if (tabs.length < 2) continue;
      const panels = tabs.flatMap((tab, index) => [html(panelStart(tab, index)), tab.fence, html("</div>\n")]);
      const list = `<div role="tablist" aria-label="Language">${tabs.map(button).join("")}</div>`;
      const set = [html(`<div class="tab-set">${list}`), ...panels, html("</div>\n")];
      state.tokens.splice(start, tabs.length * tokensPerTab, ...set);
    }
  });
}

/** Returns the adjacent tabs that begin at start. A repeated language begins the next set. */
function tabsAt(tokens: Token[], start: number): Tab[] {
  const tabs: Tab[] = [];
  for (let at = start; tokens[at]?.type === "paragraph_open"; at += tokensPerTab) {
    const [, text, , fence] = tokens.slice(at, at + tokensPerTab);
    const language = label.exec(text?.content ?? "")?.[1];
    if (!language || fence?.type !== "fence") break;
    if (tabs.some((tab) => tab.language === language)) break;
    tabs.push({ language, fence });
  }
  return tabs;
}

function button({ language }: Tab, index: number): string {
  const state = index === 0 ? 'aria-selected="true" tabindex="0"' : 'aria-selected="false" tabindex="-1"';
  return `<button type="button" role="tab" data-language="${language}" ${state}>${language}</button>`;
}

function panelStart({ language }: Tab, index: number): string {
  return `<div role="tabpanel" aria-label="${language}" data-language="${language}"${index === 0 ? "" : " hidden"}>`;
}
