import { Flag } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Page, PagedTable, PageLink, TextFilter, Time, useParam, UserText } from "../../ui";

export default definePage({
  path: "/groups",
  title: "Groups",
  right: api.groupSearch.scope,
  nav: { section: "Game", icon: Flag, order: 20 },
  component: Groups,
});

function Groups() {
  const [q] = useParam("q");
  return (
    <Page title="Groups" description="Your players' clans and guilds, largest first.">
      <TextFilter param="q" label="Beginning of the name, or id" />
      <PagedTable
        name="Groups"
        deps={[q]}
        empty={q ? "No group matches" : "No groups yet"}
        load={(cursor) => api.groupSearch({ q, cursor }).then((r) => ({ rows: r.groups, next: r.cursor }))}
        columns={[
          {
            title: "Name",
            value: (g) => g.name,
            render: (g) => <PageLink to={`/groups/${g.group_id}`}>{g.name}</PageLink>,
          },
          { title: "Id", value: (g) => g.group_id, exportOnly: true },
          {
            title: "Description",
            value: (g) => g.description,
            render: (g) => <UserText width={240}>{g.description}</UserText>,
          },
          { title: "Joining", value: (g) => (g.open ? "Open" : "On request") },
          { title: "Members", value: (g) => g.members, numeric: true },
          { title: "Limit", value: (g) => g.max_members, numeric: true },
          { title: "Created", value: (g) => g.created, render: (g) => <Time value={g.created} /> },
        ]}
      />
    </Page>
  );
}
