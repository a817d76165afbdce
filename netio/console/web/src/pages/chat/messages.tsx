import { Badge, Group, ScrollArea } from "@mantine/core";
import { api, type ChatMessage } from "../../api.gen";
import { Action, href, PagedTable, PageLink, PlayerLink, Time, UserText, type Column } from "../../ui";

/** The URL of a channel's history, optionally from the message with the given number backwards. */
export const channelUrl = (id: string, seq?: string) => href("/chat/channel", { id, cursor: seq });

/** A message's text with its status. Statuses are badges, so that no text can imitate one. */
export function Content({ m, wrap }: { m: ChatMessage; wrap?: boolean }) {
  return (
    <Group gap={6}>
      {m.content && (
        <ScrollArea.Autosize mah={160} type="auto">
          <UserText wrap={wrap}>{m.content}</UserText>
        </ScrollArea.Autosize>
      )}
      {m.event && (
        <Badge color="gray" tt="capitalize">
          {m.event}
        </Badge>
      )}
      {m.removed && <Badge color="red">Removed</Badge>}
      {m.edited && <Badge color="gray">Edited</Badge>}
      {m.shadowed && <Badge color="yellow">Hidden by shadow ban</Badge>}
    </Group>
  );
}

const columns = (source: Column<ChatMessage>): Column<ChatMessage>[] => [
  { title: "Time", value: (m) => m.time, render: (m) => <Time value={m.time} />, width: 170 },
  { ...source, width: 200 },
  { title: "Message", value: (m) => m.content, render: (m) => <Content m={m} wrap /> },
  { title: "Event", value: (m) => (m.removed ? "removed" : m.event), exportOnly: true },
  { title: "Sender id", value: (m) => m.sender_id, exportOnly: true },
  { title: "Number", value: (m) => m.seq, exportOnly: true },
];

const remove = (m: ChatMessage) =>
  !m.removed && (
    <Action
      label="Remove"
      title="Remove this message"
      right={api.messageRemove.scope}
      description={<Content m={m} wrap />}
      danger="This permanently erases the text, and notifies the players who are in the channel. The audit log keeps no copy of it."
      run={() => api.messageRemove({ channel: m.channel, seq: m.seq })}
      done="Message removed"
    />
  );

/** A channel's history, newest first. */
export function ChannelMessages({ channel }: { channel: string }) {
  return (
    <PagedTable
      name="Messages"
      deps={[channel]}
      empty="This channel has no stored messages"
      load={(cursor) => api.messageList({ channel, cursor }).then((r) => ({ rows: r.messages, next: r.cursor }))}
      columns={columns({
        title: "Sender",
        value: (m) => m.username,
        render: (m) => <PlayerLink id={m.sender_id} name={m.username} />,
      })}
      actions={remove}
    />
  );
}

/** The Messages tab of a player's page. Each row links to the conversation that led up to it. */
export function PlayerMessages({ id }: { id: string }) {
  return (
    <PagedTable
      name="Messages"
      deps={[id]}
      empty="This player has no stored messages"
      load={(cursor) => api.playerMessages({ user_id: id, cursor }).then((r) => ({ rows: r.messages, next: r.cursor }))}
      columns={columns({
        title: "Channel",
        value: (m) => m.channel,
        render: (m) => <PageLink to={channelUrl(m.channel, m.seq)}>{m.channel_title}</PageLink>,
      })}
      actions={remove}
    />
  );
}
