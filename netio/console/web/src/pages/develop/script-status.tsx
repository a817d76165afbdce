import { Alert, Anchor, Stack } from "@mantine/core";
import { TriangleAlert } from "lucide-react";
import type { RecentError } from "../../api.gen";
import { Facts, None, PageLink, Time, useDialog, UserText, type Column } from "../../ui";

/** How often the developer pages fetch their data, in milliseconds. */
export const every = 2000;

const kinds: Record<string, string> = { rpc: "RPC", before: "Before hook", after: "After hook", cron: "Schedule" };

/** Converts a kind of function, such as "leaderboard_reset", to words. */
export const kindLabel = (kind: string) =>
  kinds[kind] ?? kind.charAt(0).toUpperCase() + kind.slice(1).replaceAll("_", " ");

/** Warns that some nodes' data is not shown. */
export function Missing({ nodes }: { nodes: number[] }) {
  if (nodes.length === 0) return null;
  return (
    <Alert color="orange" icon={<TriangleAlert size={18} />}>
      This page is incomplete, because {nodes.length > 1 ? "nodes" : "node"} {nodes.join(", ")} did not reply.
    </Alert>
  );
}

function LastError({ error }: { error: RecentError }) {
  const openDialog = useDialog();
  const content = () => (
    <Stack>
      <Facts items={{ Time: <Time value={error.time} />, Error: error.text }} />
      <PageLink to="/logs?level=warn">Look for the stack trace in the logs</PageLink>
    </Stack>
  );
  return (
    <Anchor
      component="button"
      ta="left"
      c="var(--mantine-color-red-light-color)"
      onClick={() => openDialog({ title: "Last error", wide: true, content })}
    >
      <UserText width={220}>{error.text || "No message"}</UserText>
    </Anchor>
  );
}

export const lastErrorColumn: Column<{ last_error?: RecentError }> = {
  title: "Last error",
  value: (row) => row.last_error?.text,
  render: (row) => (row.last_error ? <LastError error={row.last_error} /> : <None />),
};
