import { Badge } from "@mantine/core";
import { api, type Player, type PlayerSession } from "../../api.gen";
import { Action, Id, PagedTable, Time, UserText } from "../../ui";
import { Name, Toolbar } from "./parts";

/** Lists a session's rooms, matches and parties, without the online statuses that it follows. */
const joined = (s: PlayerSession) => s.streams.filter((name) => !name.startsWith("status:")).join(", ");

export function Sessions({ player: { user_id, username } }: { player: Player }) {
  return (
    <>
      <Toolbar start="Realtime connections. A client that only sends HTTP requests has none.">
        <Action
          label="Log out everywhere"
          right={api.playerLogout.scope}
          danger={
            <>
              This closes all connections of <Name>{username}</Name> and revokes the tokens of their HTTP logins. The
              player can log in again.
            </>
          }
          run={() => api.playerLogout({ user_id })}
          done="The player is logged out"
        />
      </Toolbar>
      <PagedTable
        name="Sessions"
        deps={[user_id]}
        every={5000}
        load={(cursor) => api.sessionList({ user_id, cursor }).then((r) => ({ rows: r.sessions, next: r.cursor }))}
        empty="The player is not connected"
        columns={[
          { title: "Session", value: (s) => s.id, render: (s) => <Id value={s.id} full /> },
          { title: "Opened", value: (s) => s.opened, render: (s) => <Time value={s.opened} /> },
          { title: "Connected", value: (s) => s.connected, exportOnly: true },
          {
            title: "State",
            render: (s) =>
              s.connected ? <Badge color="teal">Connected</Badge> : <Badge color="gray">Interrupted</Badge>,
          },
          { title: "Joined", value: joined, render: (s) => <UserText wrap>{joined(s)}</UserText> },
        ]}
        actions={(s) => (
          <Action
            label="Disconnect"
            right={api.sessionEnd.scope}
            danger="This closes the connection, which leaves its rooms, matches and parties. The player can connect again."
            run={() => api.sessionEnd({ user_id, session_id: s.id })}
            done="The session is closed"
          />
        )}
      />
    </>
  );
}
