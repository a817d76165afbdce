import type { DefaultTheme } from "vitepress";

/** Configures the search. VitePress copies the functions in miniSearch to the browser, so they use no other names. */
export const search: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  // Without their tags, these labels would join the first word of an example.
  _render: (text, env, md) =>
    md.render(text, env).replaceAll(/<span class="lang">.*?<\/span>|<div role="tablist".*?<\/div>/g, " "),
  miniSearch: {
    options: {
      // A file's name is often another word for its title, such as "migrate" for "Move from Nakama".
      // @ts-expect-error VitePress passes this option on, although its type omits it.
      fields: ["title", "titles", "text", "file"],
      extractField: (section: Record<string, string>, field) =>
        (field === "file" ? section.id?.replace(/.*\/|\.html.*|#.*/g, "") : section[field]) ?? "",
      // A verb such as "roll back" is the same term as its noun.
      tokenize: (text) =>
        text
          .toLowerCase()
          .replaceAll(/\b(roll(?= back)|back(?= up)|log(?= in| out)|fail(?= over)) (back|up|in|out|over)\b/g, "$1$2")
          .split(/[^\p{L}\p{N}#]+/u),
      processTerm: (term) => {
        // These words of a question would match nearly everything.
        const stopWords = `a an and are at be by can do does each for from how i if in is it me my of on only or our
          own should that the their this to we what when where which why with you your`;
        if (stopWords.split(/\s+/).includes(term)) return null;
        // "Restore", "restores", "restored" and "restoring" all become "restor", and "banned" becomes "ban".
        return term
          .replace(/(?<=..)ies$/, "y")
          .replace(/(?<=..[^su])s$/, "")
          .replace(/(?<=...)(ing|ed|e)$/, "")
          .replace(/(?<=..)([bgmnpt])\1$/, "$1");
      },
    },
    searchOptions: {
      // Sections with more of the words rank higher. If all had to match, "ban a cheater" would miss the page on bans.
      combineWith: "OR",
      boost: { title: 6, titles: 2, file: 2, text: 1 },
      // Only the last word can be unfinished.
      prefix: (_, index, terms) => index === terms.length - 1,
      // In a short word, one wrong letter often makes another word, such as "chat" for "cheat".
      fuzzy: (term) => (term.length > 6 ? 1 : false),
      boostDocument: (id: string, term, section) => {
        // Guides come first, then the references, and last the many short sections that are about Throng's own code.
        const isGuide = /^\/docs\/(start|howto|operate|deploy)\//.test(id);
        const isInternal = /\/(typescript\/reference|internals|protocol)\b/.test(id);
        const kind = isGuide ? 1 : isInternal ? 0.25 : 0.6;
        // A page that is named after the word comes before a section of another page, and its start comes first.
        const { title, titles } = section as { title: string; titles: string[] };
        const pageName = `${id.replace(/.*\/|\.html.*/g, "")} ${titles[0] ?? title}`.toLowerCase();
        const isNamed = pageName.split(/\W+/).some((word) => word.startsWith(term));
        if (!isNamed) return kind;
        return titles.length === 0 ? 2 * kind : 1.3 * kind;
      },
    },
  },
};
