import { Group } from "@mantine/core";
import { Swords } from "lucide-react";
import { api, type LiveMatch } from "../../api.gen";
import {
  type Column,
  definePage,
  href,
  Page,
  PagedTable,
  PageLink,
  SelectFilter,
  TextFilter,
  useParam,
  UserText,
} from "../../ui";
import { codeColumn, every, matchBadge } from "./live";

export default definePage({
  path: "/matches",
  title: "Matches",
  right: api.matchList.scope,
  nav: { section: "Live", icon: Swords, order: 10 },
  component: Matches,
});

const types = [
  { value: "", label: "All types" },
  { value: "authoritative", label: "Authoritative" },
  { value: "relayed", label: "Relayed" },
  { value: "unsettled", label: "Unsettled" },
];

const liveColumns: Column<LiveMatch>[] = [
  codeColumn("Label", (m) => m.label, 340),
  { title: "Ticks per second", value: (m) => m.tick_rate, numeric: true },
  { title: "Players", value: (m) => m.players, numeric: true },
];

const unsettledColumns: Column<LiveMatch>[] = [
  { title: "Version", value: (m) => m.unsettled?.version, numeric: true },
  { title: "Reason", value: (m) => m.unsettled?.reason },
  codeColumn("Error", (m) => m.unsettled?.error ?? "", 340),
];

function Matches() {
  const [q] = useParam("q");
  const [type] = useParam("type");
  const unsettled = type === "unsettled";
  const filter = unsettled ? { unsettled } : { q, authoritative: type ? type === "authoritative" : undefined };
  return (
    <Page title="Matches" description="The matches that are running now, on all nodes.">
      <Group gap="xs">
        {!unsettled && <TextFilter param="q" label="Id, or a query such as +label.map:cave" width={340} />}
        <SelectFilter param="type" label="Type" options={types} />
      </Group>
      <PagedTable<LiveMatch>
        name="Matches"
        deps={[q, type]}
        every={every}
        empty={q || type ? "No match fits these filters" : "No match is running"}
        load={(cursor) => api.matchList({ ...filter, cursor }).then((r) => ({ rows: r.matches, next: r.cursor }))}
        columns={[
          {
            title: "Match",
            value: (m) => m.match_id,
            render: (m) => (
              <PageLink to={href("/matches/match", { id: m.match_id })}>
                <UserText mono width={150}>
                  {m.match_id}
                </UserText>
              </PageLink>
            ),
          },
          { title: "Type", render: matchBadge },
          { title: "Module", value: (m) => m.module },
          ...(unsettled ? unsettledColumns : liveColumns),
        ]}
      />
    </Page>
  );
}
