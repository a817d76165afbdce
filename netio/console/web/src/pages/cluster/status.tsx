import { Alert, Badge, Text } from "@mantine/core";
import { TriangleAlert } from "lucide-react";
import { api, type Cluster, type ClusterNode } from "../../api.gen";
import { useData } from "../../ui";

/** How often the operator pages fetch their data, in milliseconds. */
export const every = 2000;

export const useCluster = () => useData(["cluster"], () => api.clusterStatus({}), { every });

const shardColors = ["#7869ec", "#1fb8a0", "#3f9cf0", "#f0a13a", "#e667a8", "#8fbf3f", "#b06ee0", "#8792ab"];
export const shardColor = (shard: number) => shardColors[shard % shardColors.length];

export function Health({ cluster }: { cluster: Cluster }) {
  if (cluster.status === "ok" && cluster.admission?.closed) return <Badge color="orange">Closed to players</Badge>;
  if (cluster.status === "ok") return <Badge color="teal">Healthy</Badge>;
  return cluster.status === "critical" ? <Badge color="red">Critical</Badge> : <Badge color="orange">Degraded</Badge>;
}

export function NodeState({ node }: { node: ClusterNode }) {
  if (node.state === "dead") return <Badge color="red">Dead</Badge>;
  if (node.state === "left") return <Badge color="gray">Stopped</Badge>;
  if (!node.reachable) return <Badge color="red">Unreachable</Badge>;
  if (node.state === "joining") return <Badge>Joining</Badge>;
  if (node.draining) return <Badge color="orange">{node.replicas > 0 ? "Draining" : "Drained"}</Badge>;
  return <Badge color="teal">Live</Badge>;
}

const sentence = (text: string) => text && `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

/** The failed health checks, each with its remedy. */
export function Problems({ cluster }: { cluster: Cluster }) {
  if (cluster.problems.length === 0) return null;
  return (
    <Alert
      role="status"
      py="xs"
      color={cluster.status === "critical" ? "red" : "orange"}
      icon={<TriangleAlert size={18} />}
    >
      {cluster.problems.map((problem) => (
        <Text key={problem.text} size="sm">
          <Text span inherit fw={600}>
            {sentence(problem.text)}
          </Text>{" "}
          {sentence(problem.remedy)}
        </Text>
      ))}
    </Alert>
  );
}
