import { Alert, SimpleGrid } from "@mantine/core";
import { Activity } from "lucide-react";
import { api, type Cluster, type Traffic, type TrafficPoint } from "../../api.gen";
import {
  Chart,
  DataTable,
  definePage,
  formatDuration,
  formatNumber,
  Loaded,
  Page,
  PageLink,
  Panel,
  plural,
  SelectFilter,
  Stat,
  useData,
  useParam,
} from "../../ui";
import { every, Health, NodeState, Problems, useCluster } from "./status";

export default definePage({
  path: "/",
  title: "Overview",
  right: api.clusterTraffic.scope,
  nav: { section: "Home", icon: Activity, order: 0 },
  component: Overview,
});

const periods = [
  { value: "5", label: "Last 5 minutes" },
  { value: "15", label: "Last 15 minutes" },
];
const players = [{ label: "Connected", color: "#7869ec" }];
const requests = [
  { label: "All", color: "#1fb8a0" },
  { label: "Errors", color: "#f0616d" },
];
const latency = [
  { label: "Median", color: "#3f9cf0" },
  { label: "p99", color: "#f0a13a" },
];
const compact = (n: number) => n.toLocaleString("en", { notation: "compact", maximumSignificantDigits: 3 });

function lastMinutes(points: TrafficPoint[], minutes: number) {
  const start = (points.at(-1)?.time ?? 0) - minutes * 60;
  return points.filter((p) => p.time > start);
}

/** Fetches the new points. It also replaces the last few, which may have been missing a slow node. */
async function loadTraffic(previous?: Traffic): Promise<Traffic> {
  const kept = previous?.points.slice(0, -3) ?? [];
  const { points, missing } = await api.clusterTraffic({ after: kept.at(-1)?.time });
  return { points: lastMinutes([...kept, ...points], 15), missing };
}

function Overview() {
  const [minutes] = useParam("minutes", "5");
  const traffic = useData(["traffic"], loadTraffic, { every });
  const cluster = useCluster();
  return (
    <Page
      title="Overview"
      description="Live traffic of all nodes together."
      badges={cluster.isSuccess && <Health cluster={cluster.data} />}
      actions={<SelectFilter param="minutes" label="Period" fallback="5" options={periods} />}
    >
      {cluster.data && <Problems cluster={cluster.data} />}
      <Loaded query={traffic}>
        {({ points, missing }) => (
          <>
            {missing.length > 0 && (
              <Alert color="orange" py="xs">
                The charts omit nodes that did not reply: {missing.join(", ")}.
              </Alert>
            )}
            <Figures now={points.at(-1)} cluster={cluster.data} />
            <Charts points={lastMinutes(points, Number(minutes) || 5)} />
          </>
        )}
      </Loaded>
      <Loaded query={cluster}>{(data) => <Nodes cluster={data} />}</Loaded>
    </Page>
  );
}

function Figures({ now, cluster }: { now?: TrafficPoint; cluster?: Cluster }) {
  const nodes = cluster?.nodes ?? [];
  return (
    <SimpleGrid cols={{ base: 2, md: 4 }}>
      <Stat label="Players online" value={now && formatNumber(now.players)} hint="Connections, except idle HTTP" />
      <Stat
        label="Requests per second"
        value={now && formatNumber(Math.round(now.requests))}
        hint={now && `${plural(now.errors, "error")} per second`}
      />
      <Stat
        label="Median latency"
        value={now?.p50 ? formatDuration(now.p50) : null}
        hint={now?.p99 ? `99% within ${formatDuration(now.p99)}` : "No requests right now"}
      />
      <Stat
        label="Nodes up"
        value={cluster && `${nodes.filter((n) => n.reachable).length} of ${nodes.length}`}
        hint={cluster && `${cluster.counts.shards_led} of ${plural(cluster.counts.shards, "shard")} serving`}
      />
    </SimpleGrid>
  );
}

function Charts({ points }: { points: TrafficPoint[] }) {
  const times = points.map((p) => p.time);
  return (
    <SimpleGrid cols={{ base: 1, md: 3 }}>
      <Panel title="Players">
        <Chart lines={players} format={compact} data={[times, points.map((p) => p.players)]} />
      </Panel>
      <Panel title="Requests per second">
        <Chart
          lines={requests}
          format={compact}
          data={[times, points.map((p) => p.requests), points.map((p) => p.errors)]}
        />
      </Panel>
      <Panel title="Latency">
        <Chart
          lines={latency}
          format={formatDuration}
          data={[times, points.map((p) => p.p50), points.map((p) => p.p99)]}
        />
      </Panel>
    </SimpleGrid>
  );
}

function Nodes({ cluster }: { cluster: Cluster }) {
  return (
    <DataTable
      name="Nodes"
      rows={cluster.nodes ?? []}
      columns={[
        { title: "Node", render: (n) => <PageLink to="/cluster">Node {n.node}</PageLink> },
        { title: "State", render: (n) => <NodeState node={n} /> },
        { title: "Client address", value: (n) => n.client_addr },
        { title: "Zone", value: (n) => n.zone },
        { title: "Version", value: (n) => n.version },
        { title: "Connections", value: (n) => n.sessions, numeric: true },
        { title: "Replicas", value: (n) => n.replicas, numeric: true },
        { title: "Shards led", value: (n) => n.shards_led, numeric: true },
      ]}
    />
  );
}
