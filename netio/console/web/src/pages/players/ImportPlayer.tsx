import { List } from "@mantine/core";
import { Upload } from "lucide-react";
import { api } from "../../api.gen";
import { Action, field, PlayerLink, UserText } from "../../ui";

function textOf(dataUrl: string) {
  return new TextDecoder().decode(Uint8Array.from(atob(field.base64Of(dataUrl)), (c) => c.charCodeAt(0)));
}

/** Restores a player from the file that "Export data" has saved. */
export function ImportPlayer() {
  return (
    <Action
      label="Import player"
      submit="Import"
      icon={Upload}
      right={api.playerImport.scope}
      danger="This replaces the names, profile, wallet and storage objects of the player in the file. What the player has gained since the export is lost. A deleted account is created again."
      fields={{ file: field.file("Exported file", { required: true }) }}
      run={(v) => api.playerImport({ export: textOf(v.file) })}
      renderResult={({ user_id, skipped }) => (
        <>
          <div>
            <PlayerLink id={user_id} name="The player" /> is restored{skipped.length > 0 ? ", except for:" : "."}
          </div>
          <List size="sm">
            {skipped.map((text) => (
              <List.Item key={text}>
                <UserText wrap>{text}</UserText>
              </List.Item>
            ))}
          </List>
        </>
      )}
    />
  );
}
