import { Box, ColorSwatch, Group, Text } from "@mantine/core";
import { CircleOff, Crown, Layers2, Server } from "lucide-react";
import type { Cluster, ClusterNode, ClusterReplica, ClusterShard } from "../../api.gen";
import { ActionMenu, formatBytes, plural } from "../../ui";
import { InRow } from "../../ui/dialog";
import { NodeActions, TransferLeader } from "./nodes";
import { RemoveShard } from "./reshard";
import { NodeState, shardColor } from "./status";

/** A grid with a column for each node and a row for each shard. The cells are replicas. */
export function NodeMap({ cluster }: { cluster: Cluster }) {
  const { nodes = [], shards = [], meta } = cluster;
  const cells = (shard: ClusterShard, color?: string) =>
    nodes.map((node) => (
      <td key={node.node} data-down={!node.reachable}>
        <Replica shard={shard} node={node.node} color={color} />
      </td>
    ));
  return (
    <InRow value>
      <div className="panel">
        <div className="table">
          <table className="node-map" aria-label="Nodes and shards">
            <thead>
              <tr>
                <th>
                  <Name>{plural(shards.length, "shard")}</Name>
                  {plural(cluster.replicas, "replica")} per shard
                </th>
                {nodes.map((node) => (
                  <NodeHeading key={node.node} node={node} cluster={cluster} />
                ))}
              </tr>
            </thead>
            <tbody>
              {shards.map((shard) => (
                <tr key={shard.shard}>
                  <ShardHeading shard={shard} />
                  {cells(shard, shardColor(shard.shard))}
                </tr>
              ))}
              {meta && (
                <tr>
                  <th scope="row">Cluster metadata</th>
                  {cells(meta, "#8792ab")}
                </tr>
              )}
            </tbody>
          </table>
        </div>
      </div>
    </InRow>
  );
}

const Name = ({ children }: { children: string }) => (
  <Text fw={600} lh="26px" c="var(--mantine-color-text)">
    {children}
  </Text>
);

function NodeHeading({ node, cluster }: { node: ClusterNode; cluster: Cluster }) {
  const load = node.draining
    ? `${plural(node.replicas, "replica")} left`
    : node.reachable && plural(node.sessions, "connection");
  return (
    <th scope="col" data-down={!node.reachable}>
      <Group gap={8} wrap="nowrap">
        <Server size={15} />
        <Name>{`Node ${node.node}`}</Name>
        <NodeState node={node} />
        <Box ml="auto">{!cluster.single_node && <NodeActions node={node} cluster={cluster} />}</Box>
      </Group>
      {[node.zone || node.client_addr, load].filter(Boolean).join(" · ")}
    </th>
  );
}

function ShardHeading({ shard }: { shard: ClusterShard }) {
  return (
    <th scope="row">
      <Group gap={8} wrap="nowrap">
        <ColorSwatch color={shardColor(shard.shard)!} size={10} radius={3} withShadow={false} />
        <Name>{`Shard ${shard.shard}`}</Name>
        <Box mr="auto">
          {plural(shard.slots, "slot")} · {shard.leader ? formatBytes(shard.bytes) : "no leader"}
        </Box>
        <ActionMenu label={`Actions for shard ${shard.shard}`}>
          <TransferLeader shard={shard} />
          <RemoveShard shard={shard.shard} />
        </ActionMenu>
      </Group>
    </th>
  );
}

function roleOf(replica: ClusterReplica, leader: number) {
  if (replica.node === leader) return "Leader";
  if (!replica.voter && replica.wanted) return "Copying";
  if (!replica.reachable) return "Offline";
  if (!replica.voter) return "Non-voting";
  return replica.wanted ? "Follower" : "Leaving";
}

/** A healthy follower under load is a few log entries behind, which is not worth showing. */
const noticeableLag = 100;

function Replica({ shard, node, color }: { shard: ClusterShard; node: number; color?: string }) {
  const replica = shard.replicas.find((r) => r.node === node);
  if (!replica) return null;
  const role = roleOf(replica, shard.leader);
  const Icon = role === "Leader" ? Crown : role === "Offline" ? CircleOff : Layers2;
  return (
    <Box className="replica" data-role={role} c={role === "Offline" ? "red" : color}>
      <Icon size={14} />
      <span>
        {role}
        {replica.lag >= noticeableLag && `, ${plural(replica.lag, "entry", "entries")} behind`}
      </span>
    </Box>
  );
}
