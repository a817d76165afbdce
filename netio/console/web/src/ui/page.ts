import type { LucideIcon } from "lucide-react";
import type { ComponentType } from "react";
import type { Right } from "./session";

/** The sections of the sidebar, from top to bottom. */
export const sections = ["Home", "Game", "Live", "Develop", "Operate", "Access"] as const;

export interface PageDeclaration {
  /** The route, such as "/players/:id". Free text belongs in the query string instead. */
  path: string;
  /** The name in the sidebar and the browser tab. */
  title: string;
  /** The right that is needed to see the page. Without one, all staff can see it. */
  right?: Right;
  /** The page's entry in the sidebar. Entries with a lower order come first. */
  nav?: { section: (typeof sections)[number]; icon: LucideIcon; order: number };
  /** Makes the search box in the header offer this page, which receives the text as ?q=. */
  searchable?: boolean;
  component: ComponentType;
}

/** Declares a page. The result must be the default export of a *.page.tsx file under src/pages. */
export const definePage = (page: PageDeclaration) => page;
