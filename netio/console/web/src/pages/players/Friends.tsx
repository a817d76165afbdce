import { Badge } from "@mantine/core";
import { api, type Player } from "../../api.gen";
import { Action, PagedTable, PlayerLink, Time } from "../../ui";
import { JsonCell, Name, Toolbar } from "./parts";
import { playerField } from "./picker";

const states: Record<string, { children: string; color: string }> = {
  friend: { children: "Friend", color: "teal" },
  sent: { children: "Request sent", color: "gray" },
  received: { children: "Request received", color: "gray" },
  blocked: { children: "Blocked", color: "red" },
};

export function Friends({ player: { user_id, username } }: { player: Player }) {
  const name = <Name>{username}</Name>;
  const fields = { friend_id: playerField("Other player") };
  return (
    <>
      <Toolbar start="Friends, open requests and blocked players.">
        <Action
          label="Block a player"
          right={api.friendBlock.scope}
          danger={<>{name} will block the other player. This ends any friendship between them.</>}
          fields={fields}
          run={(v) => api.friendBlock({ user_id, ...v })}
          done="The player is blocked"
        />
        <Action
          label="Add friend"
          right={api.friendAdd.scope}
          description={<>{name} and the other player become friends at once, and are notified.</>}
          fields={fields}
          run={(v) => api.friendAdd({ user_id, ...v })}
          done="The players are friends"
        />
      </Toolbar>
      <PagedTable
        name="Friends"
        deps={[user_id]}
        load={(cursor) => api.friendList({ user_id, cursor }).then((r) => ({ rows: r.friends, next: r.cursor }))}
        empty="No friends, requests or blocks"
        columns={[
          { title: "Player", value: (f) => f.username, render: (f) => <PlayerLink id={f.user_id} name={f.username} /> },
          { title: "User id", value: (f) => f.user_id, exportOnly: true },
          { title: "State", value: (f) => f.state, render: (f) => <Badge {...states[f.state]} /> },
          { title: "Since", value: (f) => f.since, render: (f) => <Time value={f.since} /> },
          {
            title: "Metadata",
            value: (f) => f.metadata,
            render: (f) => <JsonCell title="Metadata" text={f.metadata} width={200} />,
          },
        ]}
        actions={(f) => (
          <Action
            label={f.state === "blocked" ? "Unblock" : "Remove"}
            right={api.friendRemove.scope}
            danger={
              f.state === "blocked" ? (
                <>
                  {name} will no longer block <Name>{f.username}</Name>.
                </>
              ) : (
                <>
                  {name} and <Name>{f.username}</Name> will be removed from each other's lists.
                </>
              )
            }
            run={() => api.friendRemove({ user_id, friend_id: f.user_id })}
            done="The entry is removed"
          />
        )}
      />
    </>
  );
}
