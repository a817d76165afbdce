import { Badge, Checkbox, Group, ScrollArea, TextInput } from "@mantine/core";
import { useState } from "react";
import { api, type ChatMessage } from "../../api.gen";
import {
  Action,
  href,
  PagedTable,
  PageLink,
  plainText,
  PlayerLink,
  plural,
  TextFilter,
  Time,
  useParam,
  UserText,
  type Column,
} from "../../ui";

/** The URL of a channel's history, optionally around the message with the given number. */
export const channelUrl = (id: string, seq?: string) =>
  href("/chat/channel", { id, cursor: seq && String(BigInt(seq) + 10n), around: seq });

type Shown = Pick<ChatMessage, "content" | "removed"> &
  Partial<Pick<ChatMessage, "event" | "edited" | "shadowed" | "earlier">>;

/** A message's text with its status. Statuses are badges, so that no text can imitate one. */
export function Content({ m, wrap }: { m: Shown; wrap?: boolean }) {
  return (
    <Group gap={6} miw={wrap ? 200 : undefined}>
      {m.content && (
        <ScrollArea.Autosize mah={160} type="auto">
          <UserText wrap={wrap}>{plainText(m.content)}</UserText>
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
      {wrap &&
        m.earlier?.map((text, i) => (
          <Group key={i} gap={6} w="100%">
            <Badge color="orange">Earlier</Badge>
            <UserText wrap>{plainText(text)}</UserText>
          </Group>
        ))}
    </Group>
  );
}

const columns = (source: Column<ChatMessage>): Column<ChatMessage>[] => [
  { title: "Time", value: (m) => m.time, render: (m) => <Time value={m.time} />, width: 170 },
  { ...source, width: 200 },
  { title: "Message", value: (m) => plainText(m.content), render: (m) => <Content m={m} wrap /> },
  { title: "Event", value: (m) => (m.removed ? "removed" : m.event), exportOnly: true },
  { title: "Sender id", value: (m) => m.sender_id, exportOnly: true },
  { title: "Number", value: (m) => m.seq, numeric: true, exportOnly: true },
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
  const [around] = useParam("around");
  return (
    <PagedTable
      name="Messages"
      deps={[channel]}
      empty="This channel has no stored messages"
      load={(cursor) => api.messageList({ channel, cursor }).then((r) => ({ rows: r.messages, next: r.cursor }))}
      columns={columns({
        title: "Sender",
        value: (m) => m.username,
        render: (m) => (
          <Group gap={6}>
            {m.sender_deleted ? (
              <Badge color="gray">Deleted player</Badge>
            ) : (
              <PlayerLink id={m.sender_id} name={m.username} />
            )}
            {m.seq === around && <Badge>Linked</Badge>}
          </Group>
        ),
      })}
      actions={remove}
    />
  );
}

const nextDay = (day: string, days: number) =>
  day && !isNaN(Date.parse(day)) ? new Date(Date.parse(`${day}T00:00`) + days * 86_400_000).toISOString() : undefined;

/** The Messages tab of a player's page, newest first. Each row links to the conversation around it. */
export function PlayerMessages({ id }: { id: string }) {
  const [text] = useParam("text");
  const [channel] = useParam("channel");
  const [day, setDay] = useParam("day");
  const filter = { user_id: id, newest_first: true, text, channel, since: nextDay(day, 0), until: nextDay(day, 1) };
  const [picked, setPicked] = useState<string[]>([]);
  const key = (m: ChatMessage) => `${m.seq} ${m.channel}`;
  const pick = (m: ChatMessage) =>
    !m.removed && (
      <Checkbox
        aria-label="Select"
        checked={picked.includes(key(m))}
        onChange={(e) => setPicked(e.target.checked ? [...picked, key(m)] : picked.filter((k) => k !== key(m)))}
      />
    );
  function toolbar(rows: ChatMessage[]) {
    const left = rows.filter((m) => !m.removed);
    const chosen = left.filter((m) => picked.includes(key(m)));
    return (
      <>
        <Checkbox
          label="Select all on this page"
          checked={chosen.length > 0 && chosen.length === left.length}
          onChange={(e) => setPicked(e.target.checked ? left.map(key) : [])}
        />
        <Action
          label="Remove selected"
          right={api.playerRemoveMessages.scope}
          disabled={chosen.length === 0 && "Select messages first."}
          danger={`This permanently erases ${plural(chosen.length, "message")}.`}
          run={() =>
            api.playerRemoveMessages({ user_id: id, messages: chosen.map(({ channel, seq }) => ({ channel, seq })) })
          }
          done="Messages removed"
        />
      </>
    );
  }
  return (
    <>
      <Group gap="xs">
        <TextFilter param="text" label="Text contains" />
        <TextFilter param="channel" label="Channel, such as room:lobby or direct" width={300} />
        <TextInput type="date" aria-label="Day" value={day} onChange={(e) => setDay(e.target.value)} />
      </Group>
      <PagedTable
        name="Messages"
        deps={[filter]}
        empty={text || channel || day ? "No message fits these filters" : "This player has no stored messages"}
        load={(cursor) => api.playerMessages({ ...filter, cursor }).then((r) => ({ rows: r.messages, next: r.cursor }))}
        toolbar={toolbar}
        columns={[
          { title: "Select", render: pick, width: 1 },
          ...columns({
            title: "Channel",
            value: (m) => m.channel,
            render: (m) => <PageLink to={channelUrl(m.channel, m.seq)}>{m.channel_title}</PageLink>,
          }),
        ]}
        actions={remove}
      />
    </>
  );
}
