import { Badge } from "@mantine/core";
import { api } from "../../api.gen";
import { definePage, Loaded, Page, plural, useData, useParam } from "../../ui";
import { ChannelMessages } from "./messages";

export default definePage({ path: "/chat/channel", title: "Channel", right: api.channelGet.scope, component: Channel });

function Channel() {
  const [channel] = useParam("id");
  const query = useData(["channel", channel], () => api.channelGet({ channel }));
  return (
    <Loaded query={query}>
      {(c) => (
        <Page
          title={c.title}
          parent={{ title: "Chat", to: "/chat" }}
          description={`${plural(c.latest?.seq ?? 0, "message")}, newest first`}
          badges={
            <Badge color="gray" tt="capitalize">
              {c.channel.split(":")[0]}
            </Badge>
          }
        >
          <ChannelMessages channel={channel} />
        </Page>
      )}
    </Loaded>
  );
}
