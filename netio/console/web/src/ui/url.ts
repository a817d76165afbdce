import { useNavigate, useSearchParams } from "react-router";

type Query = Record<string, string | number | undefined>;

/** Returns a path with a query string. Empty values are omitted. */
export function href(path: string, query: Query) {
  const search = new URLSearchParams();
  for (const [name, value = ""] of Object.entries(query)) {
    if (value !== "") search.set(name, String(value));
  }
  return search.size > 0 ? `${path}?${search}` : path;
}

/**
 * Keeps a value in the query string, like useState. Setting it returns all tables to their first
 * page, because a cursor is valid only for the filters that produced it.
 */
export function useParam(name: string, fallback = "") {
  const [params] = useSearchParams();
  const navigate = useNavigate();
  function set(value: string, options?: { replace: boolean }) {
    // Read the address again, so that consecutive calls do not undo each other.
    const kept = [...new URLSearchParams(location.search)].filter(([key]) => !key.endsWith("cursor"));
    const search = href("", { ...Object.fromEntries(kept), [name]: value === fallback ? "" : value });
    void navigate({ search }, options);
  }
  return [params.get(name) ?? fallback, set] as const;
}
