import { List, ScrollArea } from "@mantine/core";
import { Upload } from "lucide-react";
import { api, type ImportedPlayer } from "../../api.gen";
import { Action, field, PlayerLink, UserText } from "../../ui";

function textOf(dataUrl: string) {
  return new TextDecoder().decode(Uint8Array.from(atob(field.base64Of(dataUrl)), (c) => c.charCodeAt(0)));
}

const request = (v: { file: string; trust: boolean }) => ({ export: textOf(v.file), trust: v.trust });

function Outcome({ changes, skipped }: ImportedPlayer) {
  return Object.entries({ Changes: changes, "Not restored": skipped }).map(([title, lines]) => (
    <div key={title}>
      <b>{title}:</b> {lines.length}
      <ScrollArea.Autosize mah={200} type="auto">
        <List size="sm">
          {lines.map((text) => (
            <List.Item key={text}>
              <UserText wrap>{text}</UserText>
            </List.Item>
          ))}
        </List>
      </ScrollArea.Autosize>
    </div>
  ));
}

/** Restores a player from the file that "Export data" has saved. */
export function ImportPlayer() {
  return (
    <Action
      label="Import player"
      submit="Import"
      icon={Upload}
      right={api.playerImport.scope}
      danger="This replaces the profile, wallet and storage objects of the player in the file. What the player has gained since the export is lost. A deleted account is created again."
      wide
      fields={{
        file: field.file("Exported file", { required: true }),
        trust: field.checkbox("Trust the file's names, logins and scores if the deleted account has no tombstone"),
      }}
      preview={(v) => api.playerImportPreview(request(v))}
      renderPreview={(plan) => <Outcome {...plan} />}
      run={(v) => api.playerImport(request(v))}
      renderResult={(result) => (
        <>
          <div>
            <PlayerLink id={result.user_id} name="The player" /> is restored.
          </div>
          <Outcome {...result} />
        </>
      )}
    />
  );
}
