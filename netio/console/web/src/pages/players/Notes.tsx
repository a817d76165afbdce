import { Title } from "@mantine/core";
import { api } from "../../api.gen";
import { Action, field, PagedTable, Time, UserText } from "../../ui";
import { Toolbar } from "./parts";

/** The notes on a player, and what staff have done to the player. */
export function Notes({ id }: { id: string }) {
  return (
    <>
      <Toolbar start="Only staff see these notes.">
        <Action
          label="Add note"
          primary
          right={api.noteAdd.scope}
          fields={{ text: field.multiline("Note", { required: true }) }}
          run={(v, _, request_id) => api.noteAdd({ user_id: id, ...v, request_id })}
          done="The note is added"
        />
      </Toolbar>
      <PagedTable
        name="Notes"
        deps={[id]}
        empty="No notes yet"
        load={(cursor) =>
          api.noteList({ user: id, cursor: cursor || undefined }).then((r) => ({ rows: r.notes, next: r.next ?? "" }))
        }
        columns={[
          { title: "Time", render: (n) => <Time micros={n.created} />, width: 170 },
          { title: "Author", value: (n) => n.author, width: 200 },
          { title: "Note", value: (n) => n.text, render: (n) => <UserText wrap>{n.text}</UserText> },
        ]}
        actions={(n) => (
          <Action
            label="Remove"
            title="Remove this note"
            right={api.noteRemove.scope}
            danger="This permanently deletes the note."
            run={() => api.noteRemove({ user: id, id: n.id })}
            done="The note is removed"
          />
        )}
      />
      <Title order={2}>Staff actions</Title>
      <PagedTable
        name="Staff actions"
        param="history_cursor"
        deps={[id]}
        empty="Staff have not changed this player"
        load={(cursor) => api.playerHistory({ user_id: id, cursor }).then((r) => ({ rows: r.actions, next: r.cursor }))}
        columns={[
          { title: "Time", value: (a) => a.time, render: (a) => <Time value={a.time} />, width: 170 },
          { title: "By", value: (a) => a.actor, width: 200 },
          { title: "Action", value: (a) => a.action },
          { title: "Result", value: (a) => a.result },
          { title: "Details", value: (a) => a.details, render: (a) => <UserText wrap>{a.details}</UserText> },
        ]}
      />
    </>
  );
}
