import { sections, type PageDeclaration } from "../ui/page";

const files = import.meta.glob<PageDeclaration>("../pages/**/*.page.tsx", { eager: true, import: "default" });

/** The declarations of all pages. */
export const pages = Object.values(files).sort((a, b) => (a.nav?.order ?? 0) - (b.nav?.order ?? 0));

/** Groups the pages that have a navigation entry by section, and omits empty sections. */
export function navigation(allowed: PageDeclaration[]) {
  return sections
    .map((section) => ({ section, entries: allowed.filter((p) => p.nav?.section === section) }))
    .filter(({ entries }) => entries.length > 0);
}
