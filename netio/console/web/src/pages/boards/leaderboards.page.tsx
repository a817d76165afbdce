import { ListOrdered } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Page, PagedTable, TextFilter, Time, useParam, UserText } from "../../ui";
import { idColumn, operators, sorts } from "./boards";
import { CreateLeaderboard } from "./create";

export default definePage({
  path: "/leaderboards",
  title: "Leaderboards",
  right: api.boardList.scope,
  nav: { section: "Game", icon: ListOrdered, order: 40 },
  component: Leaderboards,
});

function Leaderboards() {
  const [prefix] = useParam("q");
  return (
    <Page
      title="Leaderboards"
      description="Open a board to see its ranking and to correct scores."
      actions={<CreateLeaderboard />}
    >
      <TextFilter param="q" label="Beginning of the id" />
      <PagedTable
        name="Leaderboards"
        deps={[prefix]}
        empty={prefix ? "No leaderboard matches" : "No leaderboards yet"}
        load={(cursor) => api.boardList({ prefix, cursor }).then((r) => ({ rows: r.boards, next: r.cursor }))}
        columns={[
          idColumn,
          { title: "Type", value: (b) => (b.tournament ? "Tournament" : "Leaderboard") },
          { title: "Order", value: (b) => sorts[b.sort ?? ""] },
          { title: "New scores", value: (b) => operators[b.operator ?? ""] },
          { title: "Reset schedule", value: (b) => b.schedule, render: (b) => <UserText mono>{b.schedule}</UserText> },
          { title: "Period ends", render: (b) => <Time seconds={b.current.end} /> },
          { title: "Scores", value: (b) => b.current.scores, numeric: true },
        ]}
      />
    </Page>
  );
}
