import { QueryCache, QueryClient, skipToken, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { useId, type ReactNode } from "react";
import { ApiError } from "../api.gen";
import { Failure, Loading } from "./states";

/** Reports whether a request failed because the user is not logged in. */
export const isLoggedOut = (error: unknown) => error instanceof ApiError && error.status === 401;

export const sessionKey = ["login session"];

/** The cache of all API replies. */
export const queries: QueryClient = new QueryClient({
  queryCache: new QueryCache({
    onError: (error) => {
      if (isLoggedOut(error)) void queries.invalidateQueries({ queryKey: sessionKey });
    },
  }),
  // A local server is reachable even if the browser believes that it is offline.
  defaultOptions: {
    queries: {
      networkMode: "always",
      retry: (failures, error) => failures < 1 && error instanceof ApiError && error.status === 503,
    },
    mutations: { networkMode: "always", gcTime: 0 },
  },
});

/** Fetches all visible data again, and discards other cached data, which may now be outdated. */
export function refresh() {
  queries.removeQueries({ type: "inactive" });
  void queries.invalidateQueries();
}

/**
 * Fetches data and caches it under key, which must hold a name and every value that load depends
 * on. With every, it fetches again at that interval in milliseconds, except in hidden tabs. The
 * previous result is passed to load, so that it can fetch only what is new.
 */
export function useData<T>(
  key: unknown[],
  load: (previous?: NoInfer<T>) => Promise<T>,
  { every, enabled }: { every?: number; enabled?: boolean } = {},
) {
  return useQuery({
    queryKey: key,
    queryFn: () => load(queries.getQueryData<T>(key)),
    refetchInterval: every,
    enabled,
  });
}

/** Fetches a form's preview whenever its values change, but never in the background. */
export function usePreview<Values, Plan>(
  load?: (values: Values) => Promise<Plan>,
  values?: Values,
  key = (all: Values): unknown => all,
) {
  return useQuery({
    queryKey: ["preview", useId(), load && values && key(values)],
    queryFn: load && values ? () => load(values) : skipToken,
    staleTime: "static",
    gcTime: 0,
  });
}

interface LoadedProps<T> {
  query: UseQueryResult<T>;
  errorTitle?: string;
  children: (data: T) => ReactNode;
}

/** Shows the loading state, the error or the data of a query. Data stays visible if a refresh fails. */
export function Loaded<T>({ query, errorTitle = "Could not load the data", children }: LoadedProps<T>) {
  const { data, error, refetch } = query;
  if (data === undefined) return error ? <Failure title={errorTitle} error={error} retry={refetch} /> : <Loading />;
  return (
    <>
      {error && <Failure title="The data below may be out of date" error={error} retry={refetch} />}
      {children(data)}
    </>
  );
}
