import { MessagesSquare } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Page, PagedTable, PageLink, TextFilter, Time, UrlTabs, useParam } from "../../ui";
import { channelUrl, Content } from "./messages";

export default definePage({
  path: "/chat",
  title: "Chat",
  right: api.channelList.scope,
  nav: { section: "Game", icon: MessagesSquare, order: 60 },
  component: Chat,
});

function Chat() {
  const [prefix] = useParam("q");
  const rooms = (
    <>
      <TextFilter param="q" label="Beginning of the room's name" />
      <Channels kind="room" prefix={prefix} />
    </>
  );
  return (
    <Page
      title="Chat"
      description="Channels with stored messages. For one player's or group's chat, open that player or group."
    >
      <UrlTabs
        tabs={[
          { id: "rooms", label: "Rooms", content: rooms },
          { id: "groups", label: "Groups", right: "private.read", content: <Channels kind="group" /> },
          { id: "direct", label: "Direct", right: "private.read", content: <Channels kind="direct" /> },
        ]}
      />
    </Page>
  );
}

function Channels({ kind, prefix }: { kind: string; prefix?: string }) {
  return (
    <PagedTable
      name="Channels"
      deps={[kind, prefix]}
      empty={prefix ? "No room matches" : "No messages yet"}
      load={(cursor) => api.channelList({ kind, prefix, cursor }).then((r) => ({ rows: r.channels, next: r.cursor }))}
      columns={[
        {
          title: "Channel",
          value: (c) => c.title,
          render: (c) => <PageLink to={channelUrl(c.channel)}>{c.title}</PageLink>,
        },
        {
          title: "Latest message",
          value: (c) => c.latest?.content,
          render: (c) => c.latest && <Content m={c.latest} />,
        },
        { title: "Sent", value: (c) => c.latest?.time, render: (c) => <Time value={c.latest?.time} /> },
        { title: "Messages", value: (c) => c.latest?.seq, numeric: true },
      ]}
    />
  );
}
