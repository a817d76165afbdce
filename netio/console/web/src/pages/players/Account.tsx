import { SimpleGrid } from "@mantine/core";
import { api, type Player } from "../../api.gen";
import { Action, Facts, field, JsonView, Panel, Time } from "../../ui";

function EditAccount({ player }: { player: Player }) {
  const { profile } = player;
  const fields = {
    username: field.text("Username", { initial: player.username, required: true, half: true }),
    display_name: field.text("Display name", { initial: player.display_name, half: true }),
    lang_tag: field.text("Language", { initial: profile?.lang_tag, half: true }),
    timezone: field.text("Time zone", { initial: profile?.timezone, half: true }),
    location: field.text("Location", { initial: profile?.location }),
    avatar_url: field.text("Avatar URL", { initial: profile?.avatar_url }),
  };
  type Name = keyof typeof fields;
  // Send only the edited fields, so that changes which the player makes meanwhile are kept.
  function save(values: Record<Name, string>) {
    const edits = Object.entries(values).filter(([name, value]) => value !== fields[name as Name].initial);
    return api.playerUpdate({ user_id: player.user_id, ...Object.fromEntries(edits) });
  }
  return (
    <Action
      label="Edit account"
      submit="Save"
      right={api.playerUpdate.scope}
      fields={fields}
      run={save}
      done="The account is saved"
    />
  );
}

export function Account({ player }: { player: Player }) {
  const { profile, user_id } = player;
  return (
    <SimpleGrid cols={{ base: 1, md: 2 }}>
      <Panel title="Account" actions={<EditAccount player={player} />}>
        <Facts
          items={{
            Username: player.username,
            "Display name": player.display_name,
            "E-mail address": player.logins.find((login) => login.provider === "email")?.id,
            "Address verified": <Time value={player.verified} />,
            Created: <Time value={player.created} />,
            Language: profile?.lang_tag,
            "Time zone": profile?.timezone,
            Location: profile?.location,
            "Avatar URL": profile?.avatar_url,
          }}
        />
      </Panel>
      {profile && (
        <Panel
          title="Metadata"
          description="Set by your game, and visible to all players."
          actions={
            <Action
              label="Edit metadata"
              submit="Save"
              wide
              right={api.playerUpdate.scope}
              fields={{ metadata: field.json("Metadata", { initial: profile.metadata, required: true }) }}
              run={(v) => api.playerUpdate({ user_id, ...v, old_metadata: profile.metadata })}
              done="The metadata is saved"
            />
          }
        >
          <JsonView text={profile.metadata} />
        </Panel>
      )}
    </SimpleGrid>
  );
}
