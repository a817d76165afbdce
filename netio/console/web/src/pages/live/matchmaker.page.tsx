import { SimpleGrid } from "@mantine/core";
import { Shuffle } from "lucide-react";
import { api, type WaitingTicket } from "../../api.gen";
import {
  definePage,
  formatDuration,
  formatNumber,
  href,
  Loaded,
  None,
  Page,
  PagedTable,
  PageLink,
  plural,
  Stat,
  useData,
} from "../../ui";
import { codeColumn, every, playersColumn } from "./live";

export default definePage({
  path: "/matchmaker",
  title: "Matchmaker",
  right: api.matchmakerTickets.scope,
  nav: { section: "Live", icon: Shuffle, order: 30 },
  component: Matchmaker,
});

function Matchmaker() {
  const stats = useData(["matchmaker"], () => api.matchmakerStats({}), { every });
  return (
    <Page title="Matchmaker" description="Each ticket is a player or party waiting for a match. The oldest come first.">
      <Loaded query={stats}>
        {({ tickets, oldest_seconds, recent_seconds: recent }) => (
          <SimpleGrid cols={3}>
            <Stat label="Waiting tickets" value={formatNumber(tickets)} />
            <Stat label="Longest current wait" value={tickets ? formatDuration(oldest_seconds) : null} />
            <Stat
              label="Average wait"
              value={recent.length ? formatDuration(recent.reduce((a, b) => a + b) / recent.length) : null}
              hint={
                recent.length
                  ? `Over the last ${plural(recent.length, "matched ticket")}`
                  : "No ticket has been matched yet"
              }
            />
          </SimpleGrid>
        )}
      </Loaded>
      <PagedTable<WaitingTicket>
        name="Tickets"
        deps={[]}
        every={every}
        empty="Nobody is waiting for a match"
        load={(cursor) => api.matchmakerTickets({ cursor }).then((r) => ({ rows: r.tickets, next: r.cursor }))}
        columns={[
          { title: "Ticket", value: (t) => t.ticket_id, exportOnly: true },
          playersColumn("Players", (t) => t.players),
          {
            title: "Party",
            value: (t) => t.party_id,
            render: ({ party_id: id }) =>
              id ? <PageLink to={href("/parties", { id })}>{id.slice(0, 8)}</PageLink> : <None />,
          },
          codeColumn("Query", (t) => t.query),
          codeColumn("Properties", (t) => t.properties),
          { title: "Match size", value: (t) => `${t.min_players} to ${t.max_players}` },
          {
            title: "Waiting",
            value: (t) => t.waited_seconds,
            render: (t) => formatDuration(t.waited_seconds),
            numeric: true,
          },
        ]}
      />
    </Page>
  );
}
