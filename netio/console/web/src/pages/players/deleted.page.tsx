import { api } from "../../api.gen";
import { definePage, Id, Page, PagedTable, TextFilter, Time, useParam, UserText } from "../../ui";

export default definePage({
  path: "/deleted-players",
  title: "Deleted players",
  right: api.playerDeleted.scope,
  component: DeletedPlayers,
});

function DeletedPlayers() {
  const [q] = useParam("q");
  return (
    <Page
      title="Deleted players"
      parent={{ title: "Players", to: "/players" }}
      description="The accounts that staff have deleted, for as long as the audit log keeps the deletion."
    >
      <TextFilter param="q" label="Username or user id" width={420} />
      <PagedTable
        name="Deleted players"
        deps={[q]}
        load={(cursor) => api.playerDeleted({ q, cursor }).then((r) => ({ rows: r.actions, next: r.cursor }))}
        empty="No deletions found"
        columns={[
          { title: "Deleted", value: (a) => a.time, render: (a) => <Time value={a.time} /> },
          { title: "User id", value: (a) => a.target, render: (a) => <Id value={a.target} full /> },
          { title: "Details", value: (a) => a.details, render: (a) => <UserText>{a.details}</UserText> },
          { title: "By", value: (a) => a.actor },
        ]}
      />
    </Page>
  );
}
