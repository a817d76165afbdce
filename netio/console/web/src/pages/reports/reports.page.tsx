import { MessageSquareWarning } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Empty, Page, PagedTable, PageLink, Time } from "../../ui";

export default definePage({
  path: "/reports",
  title: "Reports",
  right: api.reportQueue.scope,
  nav: { section: "Game", icon: MessageSquareWarning, order: 15 },
  component: Queue,
});

function Queue() {
  return (
    <Page title="Reports" description="The players with open reports, longest waiting first.">
      <PagedTable
        name="Reported players"
        deps={[]}
        every={30_000}
        empty={<Empty icon={MessageSquareWarning} title="No open reports" />}
        load={(cursor) =>
          api.reportQueue({ cursor: cursor || undefined }).then((r) => ({ rows: r.players, next: r.next ?? "" }))
        }
        columns={[
          {
            title: "Player",
            value: (p) => p.username,
            render: (p) => <PageLink to={`/players/${p.user}?tab=reports`}>{p.username || p.user}</PageLink>,
          },
          { title: "User id", value: (p) => p.user, exportOnly: true },
          { title: "Open reports", value: (p) => p.open, numeric: true },
          { title: "Latest reason", value: (p) => p.reason },
          { title: "Waiting since", render: (p) => <Time micros={p.since} /> },
        ]}
      />
    </Page>
  );
}
