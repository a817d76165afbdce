import { Button, SimpleGrid, Stack } from "@mantine/core";
import { Send, Swords } from "lucide-react";
import { api, ApiError } from "../../api.gen";
import {
  Action,
  DataTable,
  definePage,
  Empty,
  Facts,
  field,
  formatNumber,
  Id,
  JsonView,
  Loaded,
  Page,
  PagedTable,
  Panel,
  PlayerLink,
  Time,
  useData,
  useParam,
  UserText,
} from "../../ui";
import { every, matchBadge } from "./live";

export default definePage({ path: "/matches/match", title: "Match", right: api.matchGet.scope, component: Match });

function Match() {
  const [id] = useParam("id");
  const query = useData(["match", id], () => api.matchGet({ match_id: id }), { every });
  const heading = { title: "Match", parent: { title: "Matches", to: "/matches" }, description: <Id value={id} full /> };
  if (query.error instanceof ApiError && query.error.status === 404) {
    return (
      <Page {...heading}>
        <Panel>
          <Empty icon={Swords} title="This match has ended or does not exist" />
        </Panel>
      </Page>
    );
  }
  return (
    <Loaded query={query}>
      {(m) => (
        <Page {...heading} badges={matchBadge(m)} actions={m.authoritative && !m.unsettled && <Signal id={id} />}>
          {m.unsettled ? (
            <SimpleGrid cols={{ base: 1, md: 2 }}>
              <Panel title="Unsettled" description="Deploy a fix, and then run throng admin unsettled retry.">
                <Facts
                  items={{
                    Module: m.module,
                    Version: m.unsettled.version,
                    Reason: m.unsettled.reason,
                    Ended: <Time value={m.unsettled.ended_at} />,
                    Error: m.unsettled.error,
                  }}
                />
              </Panel>
              <State id={id} />
            </SimpleGrid>
          ) : m.authoritative ? (
            <SimpleGrid cols={{ base: 1, md: 2 }}>
              <Stack>
                <Panel title="Details">
                  <Facts
                    items={{ Module: m.module, "Ticks per second": m.tick_rate, Label: m.label, Players: m.players }}
                  />
                </Panel>
                <Players id={id} />
                <Parts id={id} />
              </Stack>
              <State id={id} />
            </SimpleGrid>
          ) : (
            <Players id={id} />
          )}
        </Page>
      )}
    </Loaded>
  );
}

function Signal({ id }: { id: string }) {
  return (
    <Action
      label="Send signal"
      icon={Send}
      right={api.matchSignal.scope}
      description="The module's signal function receives this text, and may change or end the match."
      fields={{ data: field.multiline("Data") }}
      run={(v) => api.matchSignal({ match_id: id, ...v })}
      renderResult={(r) => <Facts items={{ Answer: r.data }} />}
    />
  );
}

function Players({ id }: { id: string }) {
  return (
    <PagedTable
      name="Match players"
      deps={[id]}
      every={every}
      empty="Nobody is in this match"
      load={(cursor) => api.matchPlayers({ match_id: id, cursor }).then((r) => ({ rows: r.players, next: r.cursor }))}
      columns={[
        { title: "Player", value: (p) => p.username, render: (p) => <PlayerLink id={p.user_id} name={p.username} /> },
        { title: "User id", value: (p) => p.user_id, render: (p) => <Id value={p.user_id} /> },
      ]}
    />
  );
}

function Parts({ id }: { id: string }) {
  const query = useData(["match parts", id], () => api.matchParts({ match_id: id }), { every });
  return (
    <Loaded query={query}>
      {({ parts = [], total }) =>
        total > 0 && (
          <Panel
            title="Shared parts"
            description={`${formatNumber(parts.length)} of ${formatNumber(total)} in the latest tick`}
          >
            <DataTable
              name="Shared parts"
              rows={parts}
              columns={[
                { title: "Part", value: (p) => p.name, render: (p) => <UserText>{p.name}</UserText> },
                { title: "Audience", value: (p) => p.players, render: (p) => <Audience {...p} /> },
                { title: "Bytes", value: (p) => p.bytes },
                { title: "Patch bytes", value: (p) => p.patch },
              ]}
            />
          </Panel>
        )
      }
    </Loaded>
  );
}

function Audience({ everyone, players, users = [] }: { everyone: boolean; players: number; users?: string[] }) {
  if (everyone || players === 0) return everyone ? "Everyone" : "Nobody";
  return (
    <Stack gap={0}>
      {users.map((user) => (
        <PlayerLink key={user} id={user} />
      ))}
      {players > users.length && `and ${formatNumber(players - users.length)} more`}
    </Stack>
  );
}

/** The match's state. It is not polled, because encoding it delays the match's next tick. */
function State({ id }: { id: string }) {
  const query = useData(["match state", id], () => api.matchState({ match_id: id }));
  return (
    <Panel
      title="State"
      description={query.data && `Before tick ${formatNumber(query.data.tick)}`}
      actions={
        <Button size="xs" variant="default" onClick={() => void query.refetch()}>
          Refresh
        </Button>
      }
    >
      <Loaded query={query}>{({ state }) => <JsonView text={state} />}</Loaded>
    </Panel>
  );
}
