import { Badge, Group } from "@mantine/core";
import { KeyRound, Plus } from "lucide-react";
import { api } from "../../api.gen";
import { Action, definePage, field, href, Page, PagedTable, PageLink, Time } from "../../ui";
import { nameField } from "./fields";
import { scopesField, useGrants } from "./scopes";
import { Secret } from "./Secret";

export default definePage({
  path: "/keys",
  title: "API keys",
  right: api.keyList.scope,
  nav: { section: "Access", icon: KeyRound, order: 20 },
  component: Keys,
});

function Keys() {
  return (
    <Page
      title="API keys"
      description="Give each backend its own key, with only the scopes that it needs."
      actions={<CreateKey />}
    >
      <PagedTable
        name="API keys"
        deps={[]}
        empty="There are no API keys yet"
        load={(cursor) => api.keyList({ cursor }).then((r) => ({ rows: r.keys, next: r.cursor }))}
        columns={[
          {
            title: "Name",
            value: (k) => k.name,
            render: (k) => <PageLink to={href("/audit", { actor: `key:${k.name}` })}>{k.name}</PageLink>,
          },
          {
            title: "Scopes",
            value: (k) => k.scopes.join(" "),
            render: (k) => (
              <Group gap={4}>
                {k.scopes.map((s) => (
                  <Badge key={s} color="gray">
                    {s}
                  </Badge>
                ))}
              </Group>
            ),
          },
          { title: "Created", value: (k) => k.created, render: (k) => <Time value={k.created} /> },
          { title: "By", value: (k) => k.created_by },
          {
            title: "Expires",
            value: (k) => k.expires,
            render: (k) => (k.expires ? <Time value={k.expires} /> : "Never"),
          },
        ]}
        actions={({ name }) => (
          <Action
            label="Revoke"
            title={`Revoke ${name}`}
            danger="Every node refuses this key at once, so a backend that uses it stops working. This cannot be undone."
            run={() => api.keyRevoke({ name })}
            done="The key is revoked"
          />
        )}
      />
    </Page>
  );
}

function CreateKey() {
  const grants = useGrants();
  if (!grants) return null;
  return (
    <Action
      primary
      wide
      icon={Plus}
      label="Create key"
      fields={{
        name: { ...nameField, half: true },
        expires: field.time("Expires", { half: true, description: "Leave it empty for a key that never expires." }),
        scopes: scopesField(grants),
      }}
      run={(values) => api.keyCreate({ ...values, expires: values.expires || undefined })}
      renderResult={({ secret }) => <Secret value={secret}>Copy the key now. It cannot be shown again.</Secret>}
    />
  );
}
