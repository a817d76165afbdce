import { Badge, Group } from "@mantine/core";
import { Dices } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Id, Page, PagedTable, PlayerLink, Time, useParam } from "../../ui";
import { PlayerFilter } from "../players/picker";

export default definePage({
  path: "/turn-based",
  title: "Turn-based",
  right: api.matchTurns.scope,
  nav: { section: "Live", icon: Dices, order: 15 },
  component: TurnMatches,
});

function TurnMatches() {
  const [user_id] = useParam("player");
  return (
    <Page title="Turn-based matches" description="An ended match is listed until its deadline.">
      <PlayerFilter />
      <PagedTable
        name="Turn-based matches"
        deps={[user_id]}
        empty="No turn-based matches"
        load={(cursor) => api.matchTurns({ user_id, cursor }).then((r) => ({ rows: r.matches, next: r.cursor }))}
        columns={[
          { title: "Match", value: (m) => m.match_id, render: (m) => <Id value={m.match_id} /> },
          { title: "Game", value: (m) => m.game },
          {
            title: "Players",
            value: (m) => m.players.map((p) => p.username).join(", "),
            render: (m) => (
              <Group gap="xs">
                {m.players.map((p) => (
                  <span key={p.user_id}>
                    <PlayerLink id={p.user_id} name={p.username} />{" "}
                    {m.next.includes(p.user_id) && <Badge>To move</Badge>}
                  </span>
                ))}
                {m.next.length === 0 && <Badge color="gray">Ended</Badge>}
              </Group>
            ),
          },
          { title: "Turn", value: (m) => m.turn, numeric: true },
          { title: "Deadline", value: (m) => m.deadline, render: (m) => <Time value={m.deadline} /> },
        ]}
      />
    </Page>
  );
}
