import { PartyPopper } from "lucide-react";
import { api, type LiveParty } from "../../api.gen";
import { Action, definePage, Id, Page, PagedTable, plural, TextFilter, useParam } from "../../ui";
import { codeColumn, playersColumn } from "./live";

export default definePage({
  path: "/parties",
  title: "Parties",
  right: api.partyList.scope,
  nav: { section: "Live", icon: PartyPopper, order: 20 },
  component: Parties,
});

/** The list queries every slot, so it is refreshed less often than other live data. */
const every = 30_000;

function Parties() {
  const [party_id] = useParam("id");
  return (
    <Page
      title="Parties"
      description="Players who have teamed up, including parties that are hidden from the game's listings."
    >
      <TextFilter param="id" label="Party id" width={340} />
      <PagedTable<LiveParty>
        name="Parties"
        deps={[party_id]}
        every={every}
        empty={party_id ? "No party has this id" : "There are no parties now"}
        load={(cursor) => api.partyList({ party_id, cursor }).then((r) => ({ rows: r.parties, next: r.cursor }))}
        columns={[
          { title: "Party", value: (p) => p.party_id, render: (p) => <Id value={p.party_id} /> },
          playersColumn("Leader", (p) => [p.leader]),
          playersColumn("Other members", (p) => p.members.filter((m) => m.user_id !== p.leader.user_id)),
          playersColumn("Asked to join", (p) => p.requests),
          { title: "Size", value: (p) => `${p.members.length} of ${p.max_size}` },
          { title: "Joining", value: (p) => (p.open ? "Open" : "On request") + (p.hidden ? ", hidden" : "") },
          codeColumn("Label", (p) => p.label, 160),
        ]}
        actions={(p) => (
          <Action
            label="Close"
            submit="Close party"
            title={`Close the party of ${p.leader.username}`}
            right={api.partyClose.scope}
            danger={`This ends the party for its ${plural(p.members.length, "member")}, and cancels its matchmaker tickets.`}
            run={() => api.partyClose({ party_id: p.party_id })}
            done="Party closed"
          />
        )}
      />
    </Page>
  );
}
