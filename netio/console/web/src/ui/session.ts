import { createContext, use } from "react";
import type { Me, Scope } from "../api.gen";

/** A permission of the admin API. Each call declares the one that it needs as api.name.scope. */
export type Right = Scope;

export const Session = createContext<Me | null>(null);

/** Returns the member of staff who is logged in. Pages are rendered only while there is one. */
export const useSession = () => use(Session)!;

/** Returns a function that reports whether the user has a right. The server checks it again. */
export function useCan() {
  const { scopes } = useSession();
  return (right?: Right) => !right || right === "self" || scopes.includes(right);
}
