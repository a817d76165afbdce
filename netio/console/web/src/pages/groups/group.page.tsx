import { Badge, SimpleGrid } from "@mantine/core";
import { Download, Pencil, Trash2 } from "lucide-react";
import { useNavigate, useParams } from "react-router";
import { api, type GroupInfo } from "../../api.gen";
import {
  Action,
  compactJson,
  definePage,
  download,
  Facts,
  field,
  Id,
  JsonView,
  Loaded,
  Page,
  Panel,
  PlayerLink,
  plural,
  Time,
  UrlTabs,
  useData,
} from "../../ui";
import { ChannelMessages } from "../chat/messages";
import { GroupMembers } from "./members";

export default definePage({ path: "/groups/:id", title: "Group", right: api.groupGet.scope, component: GroupPage });

function GroupPage() {
  const { id = "" } = useParams();
  const query = useData(["group", id], () => api.groupGet({ group_id: id }));
  return (
    <Loaded query={query}>
      {(g) => (
        <Page
          title={g.name}
          parent={{ title: "Groups", to: "/groups" }}
          description={`${g.members} of ${plural(g.max_members, "member")}`}
          badges={<Badge color={g.open ? "teal" : "gray"}>{g.open ? "Open" : "On request"}</Badge>}
          actions={<Actions g={g} />}
        >
          <UrlTabs
            tabs={[
              { id: "members", label: "Members", content: <GroupMembers id={id} /> },
              { id: "chat", label: "Chat", content: <ChannelMessages channel={`group:${id}`} /> },
              { id: "details", label: "Details", content: <Details g={g} /> },
            ]}
          />
        </Page>
      )}
    </Loaded>
  );
}

/** Sends only the edited fields, so that concurrent changes to other fields are kept. */
async function save(g: GroupInfo, values: Partial<GroupInfo>) {
  const old: Record<string, unknown> = { ...g, metadata: compactJson(g.metadata) };
  const edits = Object.fromEntries(Object.entries(values).filter(([name, value]) => value !== old[name]));
  if (Object.keys(edits).length === 0) return;
  await api.groupUpdate({ ...edits, group_id: g.group_id, old_metadata: "metadata" in edits ? g.metadata : undefined });
}

function Actions({ g }: { g: GroupInfo }) {
  const navigate = useNavigate();
  return (
    <>
      <Action
        label="Edit"
        title={`Edit ${g.name}`}
        submit="Save"
        icon={Pencil}
        right={api.groupUpdate.scope}
        wide
        fields={{
          name: field.text("Name", { initial: g.name, required: true, half: true }),
          avatar_url: field.text("Avatar URL", { initial: g.avatar_url, half: true }),
          description: field.multiline("Description", { initial: g.description }),
          language: field.text("Language", { initial: g.language, half: true }),
          max_members: field.integer("Member limit", { initial: g.max_members, required: true, min: 1, half: true }),
          open: field.checkbox("Anyone can join without approval", { initial: g.open }),
          metadata: field.json("Metadata", { initial: g.metadata, required: true }),
        }}
        run={(v) => save(g, { ...v, max_members: Number(v.max_members) })}
        done="Group saved"
      />
      <Action
        label="Export"
        title={`Export ${g.name}`}
        icon={Download}
        right={api.groupExport.scope}
        description="Download the group with its members, join requests and bans as a JSON file."
        run={async () => download(`${g.group_id}.json`, await (await api.groupExport({ group_id: g.group_id })).blob())}
      />
      <Action
        label="Delete"
        title={`Delete ${g.name}`}
        icon={Trash2}
        right={api.groupDelete.scope}
        danger={`This permanently deletes the group and removes its ${plural(g.members, "member")} from it. Its name becomes available again.`}
        run={() => api.groupDelete({ group_id: g.group_id })}
        done="Group deleted"
        onDone={() => navigate("/groups")}
      />
    </>
  );
}

function Details({ g }: { g: GroupInfo }) {
  return (
    <SimpleGrid cols={{ base: 1, md: 2 }}>
      <Panel title="Group">
        <Facts
          items={{
            Id: <Id value={g.group_id} full />,
            Description: g.description,
            Language: g.language,
            "Avatar URL": g.avatar_url,
            Creator: <PlayerLink id={g.creator_id} />,
            Created: <Time value={g.created} />,
            Updated: <Time value={g.updated} />,
          }}
        />
      </Panel>
      <Panel title="Metadata">
        <JsonView text={g.metadata} />
      </Panel>
    </SimpleGrid>
  );
}
