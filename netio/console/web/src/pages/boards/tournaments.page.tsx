import { Trophy } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Page, PagedTable, Time, UrlTabs } from "../../ui";
import { idColumn, StatusBadge } from "./boards";
import { CreateTournament } from "./create";

export default definePage({
  path: "/tournaments",
  title: "Tournaments",
  right: api.tournamentList.scope,
  nav: { section: "Game", icon: Trophy, order: 50 },
  component: Tournaments,
});

function Tournaments() {
  return (
    <Page
      title="Tournaments"
      description="Leaderboards with rounds, entry rules and limited attempts."
      actions={<CreateTournament />}
    >
      <UrlTabs
        tabs={[
          { id: "current", label: "Running and upcoming", content: <List ended={false} /> },
          { id: "ended", label: "Ended", content: <List ended /> },
        ]}
      />
    </Page>
  );
}

function List({ ended }: { ended: boolean }) {
  return (
    <PagedTable
      name="Tournaments"
      deps={[ended]}
      empty={ended ? "No tournament has ended" : "No running or upcoming tournaments"}
      load={(cursor) => api.tournamentList({ ended, cursor }).then((r) => ({ rows: r.boards, next: r.cursor }))}
      columns={[
        idColumn,
        { title: "Title", value: (b) => b.tournament?.title },
        { title: "Status", value: (b) => b.status, render: (b) => <StatusBadge status={b.status} /> },
        { title: "Start", value: (b) => b.tournament?.start, render: (b) => <Time value={b.tournament?.start} /> },
        { title: "End", value: (b) => b.tournament?.end, render: (b) => <Time value={b.tournament?.end} /> },
        { title: "Category", value: (b) => b.tournament?.category ?? 0, numeric: true },
        { title: "Players", value: (b) => b.current.scores, numeric: true },
      ]}
    />
  );
}
