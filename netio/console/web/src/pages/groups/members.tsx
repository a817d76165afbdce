import { Badge, Group } from "@mantine/core";
import { UserPlus } from "lucide-react";
import { api, type Membership } from "../../api.gen";
import { Action, field, PagedTable, PageLink, PlayerLink, SelectFilter, Time, useParam, type Column } from "../../ui";
import { playerField } from "../players/picker";

const ranks = [
  { value: "member", label: "Member" },
  { value: "admin", label: "Admin" },
  { value: "superadmin", label: "Superadmin" },
];
const roles = [...ranks, { value: "request", label: "Asked to join" }, { value: "banned", label: "Banned" }];
const colors: Record<string, string> = { member: "gray", admin: "blue", request: "yellow", banned: "red" };
const right = api.groupSetRole.scope;

const roleFilter = (
  <SelectFilter param="role" label="Role" options={[{ value: "", label: "All except banned" }, ...roles]} />
);

const columns: Column<Membership>[] = [
  { title: "Group id", value: (m) => m.group_id, exportOnly: true },
  { title: "User id", value: (m) => m.user_id, exportOnly: true },
  {
    title: "Role",
    value: (m) => m.role,
    render: (m) => <Badge color={colors[m.role]}>{roles.find((r) => r.value === m.role)?.label}</Badge>,
  },
  { title: "Since", value: (m) => m.since, render: (m) => <Time value={m.since} /> },
];

function memberActions({ group_id, user_id, name, role }: Membership) {
  const set = (role: string) => api.groupSetRole({ group_id, user_id, role });
  const named = (label: string) => ({ label, title: `${label}: ${name}`, right, done: "Membership changed" });
  if (role === "banned") {
    return (
      <Action {...named("Lift ban")} description="The player can then join the group again." run={() => set("none")} />
    );
  }
  const asked = role === "request";
  return (
    <>
      <Action
        {...named(asked ? "Accept" : "Change role")}
        fields={{ role: field.select("Role", ranks, { initial: asked ? "member" : role }) }}
        run={(v) => set(v.role)}
      />
      <Action
        {...named(asked ? "Decline" : "Remove")}
        danger={
          asked
            ? "This deletes the join request. The player can ask again."
            : "The player leaves the group and its chat, but can join again."
        }
        run={() => set("none")}
      />
      <Action
        {...named("Ban from group")}
        danger="The player leaves the group and its chat, and cannot join again until the ban is lifted."
        run={() => set("banned")}
      />
    </>
  );
}

export function GroupMembers({ id }: { id: string }) {
  const [role] = useParam("role");
  return (
    <>
      <Group justify="space-between">
        {roleFilter}
        <Action
          label="Add member"
          icon={UserPlus}
          right={right}
          fields={{ user_id: playerField("Player"), role: field.select("Role", ranks) }}
          run={(v) => api.groupSetRole({ group_id: id, ...v })}
          done="Member added"
        />
      </Group>
      <PagedTable
        name="Members"
        deps={[id, role]}
        empty="No player has this role"
        load={(cursor) =>
          api.groupMembers({ group_id: id, role, cursor }).then((r) => ({ rows: r.memberships, next: r.cursor }))
        }
        columns={[
          { title: "Player", value: (m) => m.name, render: (m) => <PlayerLink id={m.user_id} name={m.name} /> },
          ...columns,
        ]}
        actions={memberActions}
      />
    </>
  );
}

/** Returns the id of the group with exactly this name or id. */
async function findGroup(q: string) {
  const { groups } = await api.groupSearch({ q });
  const found = groups.find((g) => g.name === q || g.group_id === q.trim());
  if (!found) throw new Error("No group has exactly this name or id.");
  return found.group_id;
}

/** The Groups tab of a player's page. */
export function PlayerGroups({ id }: { id: string }) {
  const [role] = useParam("role");
  return (
    <>
      <Group justify="space-between">
        {roleFilter}
        <Action
          label="Add to group"
          icon={UserPlus}
          right={right}
          fields={{ group: field.text("Group name or id", { required: true }), role: field.select("Role", ranks) }}
          run={async (v) => api.groupSetRole({ group_id: await findGroup(v.group), user_id: id, role: v.role })}
          done="Member added"
        />
      </Group>
      <PagedTable
        name="Groups"
        deps={[id, role]}
        empty={role ? "This player has this role in no group" : "This player is in no group"}
        load={(cursor) =>
          api.playerGroups({ user_id: id, role, cursor }).then((r) => ({ rows: r.memberships, next: r.cursor }))
        }
        columns={[
          {
            title: "Group",
            value: (m) => m.name,
            render: (m) => <PageLink to={`/groups/${m.group_id}`}>{m.name}</PageLink>,
          },
          ...columns,
        ]}
        actions={memberActions}
      />
    </>
  );
}
