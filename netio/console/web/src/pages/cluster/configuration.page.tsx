import { Badge, Group, Text, Title } from "@mantine/core";
import { SlidersHorizontal } from "lucide-react";
import { Fragment } from "react";
import { api, type Setting } from "../../api.gen";
import {
  DataTable,
  definePage,
  Empty,
  Loaded,
  Page,
  SelectFilter,
  TextFilter,
  useData,
  useParam,
  UserText,
  type Column,
} from "../../ui";

export default definePage({
  path: "/configuration",
  title: "Configuration",
  right: api.configGet.scope,
  nav: { section: "Operate", icon: SlidersHorizontal, order: 30 },
  component: Configuration,
});

const columns: Column<Setting>[] = [
  {
    title: "Key",
    width: "50%",
    render: (s) => (
      <>
        <Group gap="xs">
          <b className="mono">{s.name}</b>
          {s.reloadable && <Badge size="sm">Reloadable</Badge>}
        </Group>
        <Text size="xs" c="dimmed">
          {s.doc}
        </Text>
      </>
    ),
  },
  {
    title: "Value",
    width: "28%",
    render: (s) => (
      <UserText mono wrap>
        {s.value}
      </UserText>
    ),
  },
  {
    title: "Set by",
    render: (s) => (
      <Text size="xs" c={s.origin === "default" ? "dimmed" : undefined}>
        <UserText wrap>{s.origin}</UserText>
      </Text>
    ),
  },
];

function Configuration() {
  const [q] = useParam("q");
  const [show] = useParam("show");
  const [node] = useParam("node");
  const cluster = useData(["cluster"], () => api.clusterStatus({})).data;
  const config = useData(["config", node], () => api.configGet({ node: Number(node) }));
  const nodes = cluster?.nodes?.map((n) => ({ value: String(n.node), label: `Node ${n.node}` })) ?? [];
  const matches = (s: Setting) =>
    (!show || s.origin !== "default") && `${s.name} ${s.value} ${s.doc}`.toLowerCase().includes(q.toLowerCase());
  return (
    <Page
      title="Configuration"
      description="The settings in effect, with secrets hidden. Reloadable settings can be changed without a restart."
    >
      <Group gap="xs">
        <TextFilter param="q" label="Search settings" />
        <SelectFilter
          param="show"
          label="Show"
          options={[
            { value: "", label: "All settings" },
            { value: "set", label: "Explicitly set" },
          ]}
        />
        {nodes.length > 1 && (
          <SelectFilter param="node" label="Node" fallback={String(cluster?.responding_node)} options={nodes} />
        )}
      </Group>
      <Loaded query={config}>{({ settings }) => <Sections settings={settings.filter(matches)} />}</Loaded>
    </Page>
  );
}

function Sections({ settings }: { settings: Setting[] }) {
  if (settings.length === 0) return <Empty title="No setting matches" />;
  return [...new Set(settings.map((s) => s.section))].map((section) => (
    <Fragment key={section}>
      <Title order={2} mb={-8}>
        {section}
      </Title>
      <DataTable name={section} columns={columns} rows={settings.filter((s) => s.section === section)} />
    </Fragment>
  ));
}
