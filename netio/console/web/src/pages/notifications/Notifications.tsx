import { Megaphone, Send } from "lucide-react";
import { api } from "../../api.gen";
import { Action, field, PagedTable, PlayerLink, Time, UserText } from "../../ui";
import { JsonCell, Name, Toolbar } from "../players/parts";
import { playerField } from "../players/picker";

const messageFields = {
  subject: field.text("Subject", { required: true }),
  code: field.integer("Code", {
    initial: 1,
    min: 1,
    max: 2 ** 31 - 1,
    required: true,
    description: "The type of notification, as your game defines it.",
  }),
  content: field.json("Content", { initial: "{}" }),
  persistent: field.checkbox("Store it until it is deleted", {
    initial: true,
    description: "Otherwise only players who are online now receive it.",
  }),
};

/** Sends a notification to a player. For an empty id, the dialog asks for the recipient. */
export function NotifyPlayer({ id }: { id: string }) {
  return (
    <Action
      label="Send notification"
      submit="Send"
      icon={Send}
      primary
      right={api.notificationSend.scope}
      fields={{ ...(id ? {} : { user_id: playerField("Recipient") }), ...messageFields }}
      run={(v, _, request_id) =>
        api.notificationSend({ ...v, user_id: v.user_id ?? id, code: Number(v.code), request_id })
      }
      done="The notification is sent"
    />
  );
}

export function NotifyAll() {
  return (
    <Action
      label="Send to all players"
      icon={Megaphone}
      right={api.notificationBroadcast.scope}
      danger="This notifies every existing player. Online players receive it at once, which cannot be undone."
      fields={messageFields}
      run={(v, _, request_id) => api.notificationBroadcast({ ...v, code: Number(v.code), request_id })}
      done="The notification is sent"
    />
  );
}

/** A player's stored notifications or, for an empty id, the ones that were sent to all players. */
export function Notifications({ id: user_id }: { id: string }) {
  return (
    <PagedTable
      name="Notifications"
      deps={[user_id]}
      load={(cursor) =>
        api.notificationList({ user_id, cursor }).then((r) => ({ rows: r.notifications, next: r.cursor }))
      }
      empty={user_id ? "This player has no stored notifications" : "No notifications to all players are stored"}
      columns={[
        { title: "Sent", value: (n) => n.created, render: (n) => <Time value={n.created} /> },
        { title: "Subject", value: (n) => n.subject, render: (n) => <UserText width={240}>{n.subject}</UserText> },
        { title: "Code", value: (n) => n.code, numeric: true },
        {
          title: "Content",
          value: (n) => n.content,
          render: (n) => <JsonCell title={n.subject} text={n.content} width={150} />,
        },
        {
          title: "Sender",
          value: (n) => n.sender_id,
          render: (n) => <PlayerLink id={n.sender_id} name={n.sender_name} />,
        },
      ]}
      actions={({ id, subject, content }) => (
        <>
          {user_id && (
            <Action
              label="Edit"
              title="Edit notification"
              submit="Save"
              right={api.notificationEdit.scope}
              description="This changes only this player's stored copy, and does not send it again."
              fields={{
                subject: field.text("Subject", { initial: subject, required: true }),
                content: field.json("Content", { initial: content, required: true }),
              }}
              run={(v) => api.notificationEdit({ user_id, id, ...v })}
              done="The notification is saved"
            />
          )}
          <Action
            label="Delete"
            title="Delete notification"
            right={api.notificationDelete.scope}
            danger={
              <>
                This permanently deletes <Name>{subject}</Name> for {user_id ? "this player" : "all players"}. Clients
                that have already received it may still show it.
              </>
            }
            run={() => (user_id ? api.notificationDelete({ user_id, id }) : api.notificationWithdraw({ id }))}
            done="The notification is deleted"
          />
        </>
      )}
    />
  );
}

/** The Notifications tab of a player's page. */
export function PlayerNotifications({ id }: { id: string }) {
  return (
    <>
      <Toolbar start="Stored notifications, oldest first.">
        <NotifyPlayer id={id} />
      </Toolbar>
      <Notifications id={id} />
    </>
  );
}
