import { Badge } from "@mantine/core";
import { Plus, ShieldCheck } from "lucide-react";
import { api, type Role, type StaffAccount } from "../../api.gen";
import { Action, ActionMenu, definePage, field, href, Page, PagedTable, PageLink, Time, useData } from "../../ui";
import { loginMethods, nameField, newPasswordField } from "./fields";
import { scopesField, useGrants } from "./scopes";

export default definePage({
  path: "/staff",
  title: "Staff",
  right: api.staffList.scope,
  nav: { section: "Access", icon: ShieldCheck, order: 10 },
  component: Staff,
});

const roles: { value: Role; label: string }[] = [
  { value: "viewer", label: "Viewer: sees players, game data and the cluster" },
  { value: "observer", label: "Observer: a viewer without addresses and private chats" },
  { value: "support", label: "Support: also changes players and game data" },
  { value: "developer", label: "Developer: also manages modules and leaderboards" },
  { value: "admin", label: "Admin: also manages the cluster, staff and keys" },
];

const rank = (role: Role) => ["observer", "viewer", "support", "developer", "admin"].indexOf(role);

function Staff() {
  return (
    <Page
      title="Staff"
      description="The people who can log in. A change applies at once on every node."
      actions={
        <>
          <RequireCodes />
          <Action
            primary
            icon={Plus}
            label="Add account"
            fields={{ name: nameField, role: field.select("Role", roles), password: newPasswordField("Password") }}
            run={(values) => api.staffCreate(values)}
            done="The account is added"
          />
        </>
      }
    >
      <PagedTable
        name="Staff"
        deps={[]}
        empty="There are no staff accounts yet"
        load={(cursor) => api.staffList({ cursor }).then((r) => ({ rows: r.staff, next: r.cursor }))}
        columns={[
          {
            title: "Name",
            value: (a) => a.name,
            render: (a) => <PageLink to={href("/audit", { actor: `${a.kind}:${a.name}` })}>{a.name}</PageLink>,
          },
          { title: "Role", value: (a) => (a.scopes ? `${a.role}, limited` : a.role) },
          {
            title: "Status",
            value: (a) => (a.disabled ? "Disabled" : "Active"),
            render: (a) => (a.disabled ? <Badge color="red">Disabled</Badge> : <Badge color="teal">Active</Badge>),
          },
          { title: "Logs in with", value: (a) => (a.code_enabled ? "Password and code" : loginMethods[a.kind]) },
          { title: "Last login", value: (a) => a.last_login, render: (a) => <Time value={a.last_login} /> },
        ]}
        actions={(a) => <AccountActions account={a} />}
      />
    </Page>
  );
}

function RequireCodes() {
  const { data } = useData(["staff policy"], () => api.staffList({ limit: 1 }));
  if (!data) return null;
  return (
    <Action
      label={data.require_codes ? "Make one-time codes optional" : "Require one-time codes"}
      description={
        data.require_codes
          ? "Staff will be able to turn their one-time codes off, and to log in with only a password."
          : "Staff who log in with a password will be able to do nothing until they set up an authenticator app."
      }
      run={() => api.staffSetPolicy({ require_codes: !data.require_codes })}
      done="The setting is saved"
    />
  );
}

function AccountActions({ account }: { account: StaffAccount }) {
  const { name, kind, role, disabled, code_enabled, scopes } = account;
  const grants = useGrants()?.filter((g) => rank(g.role) <= rank(role)) ?? [];
  const allowed = grants.map((g) => g.scope).filter((s) => scopes?.includes(s) ?? true);
  return (
    <>
      <Action
        label="Edit"
        title={`Edit ${name}`}
        submit="Save"
        fields={{
          role: field.select("Role", roles, {
            initial: role,
            description: kind === "oidc" ? "The identity provider sets the role again at the next login." : undefined,
          }),
          disabled: field.checkbox("Disabled", {
            initial: disabled,
            description: "Ends all sessions and refuses logins.",
          }),
        }}
        run={(values) => api.staffUpdate({ name, ...values })}
        done="The account is saved"
      />
      <ActionMenu>
        {grants.length > 0 && (
          <Action
            wide
            label="Limit rights"
            title={`Limit the rights of ${name}`}
            submit="Save"
            description="The account keeps only the chosen scopes of its role. It can no longer manage staff and keys."
            fields={{ scopes: scopesField(grants, allowed) }}
            run={(values) => api.staffUpdate({ name, ...values })}
            done="The account is limited"
          />
        )}
        {scopes && (
          <Action
            label="Remove the limit"
            description={`This gives ${name} all rights of the ${role} role.`}
            run={() => api.staffUpdate({ name, all_scopes: true })}
            done="The limit is removed"
          />
        )}
        <Action
          label="Set password"
          title={`Set a password for ${name}`}
          disabled={kind !== "staff" && "This account does not log in with a password."}
          description="This also ends the account's sessions."
          fields={{ password: newPasswordField("New password") }}
          run={({ password }) => api.staffUpdate({ name, password })}
          done="The password is set"
        />
        <Action
          label="End sessions"
          description={`This logs ${name} out in every browser.`}
          run={() => api.staffUpdate({ name, logout: true })}
          done="The sessions have ended"
        />
        <Action
          label="Reset one-time codes"
          disabled={!code_enabled && "This account has no one-time codes."}
          danger={`This logs ${name} out, and disconnects the authenticator app and the recovery codes.`}
          run={() => api.staffUpdate({ name, reset_codes: true })}
          done="The one-time codes are reset"
        />
        <Action
          label="Remove"
          title={`Remove ${name}`}
          danger={
            kind === "oidc"
              ? "The account's sessions end, but single sign-on can create it again. To prevent that, disable it instead."
              : "The account is deleted and its sessions end at once. Its audit entries stay."
          }
          run={() => api.staffRemove({ name })}
          done="The account is removed"
        />
      </ActionMenu>
    </>
  );
}
