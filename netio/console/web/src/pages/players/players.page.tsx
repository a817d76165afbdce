import { Badge, Button, Group } from "@mantine/core";
import { Users } from "lucide-react";
import { Link } from "react-router";
import { api } from "../../api.gen";
import {
  definePage,
  Empty,
  Id,
  Page,
  PagedTable,
  PlayerLink,
  TextFilter,
  Time,
  useCan,
  useParam,
  UserText,
} from "../../ui";
import { ImportPlayer } from "./ImportPlayer";
import { BanBadges } from "./parts";

export default definePage({
  path: "/players",
  title: "Players",
  right: api.playerSearch.scope,
  nav: { section: "Game", icon: Users, order: 10 },
  searchable: true,
  component: Players,
});

function Players() {
  const [q] = useParam("q");
  const can = useCan();
  return (
    <Page
      title="Players"
      description="Search by any part of a name, or by an e-mail address, user id, login id or transaction id."
      actions={
        <>
          {can(api.playerDeleted.scope) && (
            <Button component={Link} to="/deleted-players" variant="default">
              Deleted players
            </Button>
          )}
          <ImportPlayer />
        </>
      }
    >
      <TextFilter param="q" label="Name, e-mail address or id" width={420} />
      <PagedTable
        name="Players"
        deps={[q]}
        load={(cursor) => api.playerSearch({ q, cursor }).then((r) => ({ rows: r.players, next: r.cursor }))}
        empty={
          <Empty icon={Users} title={q ? "No player matches" : "No players yet"}>
            {q ? "An address or id must be complete." : "A player appears here after the first login."}
          </Empty>
        }
        columns={[
          {
            title: "Username",
            value: (p) => p.username,
            render: (p) => <PlayerLink id={p.user_id} name={p.username} />,
          },
          {
            title: "Display name",
            value: (p) => p.display_name,
            render: (p) => <UserText width={180}>{p.display_name}</UserText>,
          },
          { title: "User id", value: (p) => p.user_id, render: (p) => <Id value={p.user_id} /> },
          { title: "Created", value: (p) => p.created, render: (p) => <Time value={p.created} /> },
          { title: "Banned", value: (p) => p.banned, exportOnly: true },
          { title: "Shadow-banned", value: (p) => p.shadowed, exportOnly: true },
          {
            title: "Status",
            render: (p) => (
              <Group gap={4}>
                {p.banned || p.shadowed || p.muted_until ? (
                  <BanBadges player={p} />
                ) : (
                  <Badge color="gray">Active</Badge>
                )}
                {p.matched !== "name" && <Badge>Found by {p.matched}</Badge>}
              </Group>
            ),
          },
        ]}
      />
    </Page>
  );
}
