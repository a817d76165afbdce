import { api, type Cluster, type ClusterNode, type ClusterShard } from "../../api.gen";
import { Action, ActionMenu, DataTable, field, formatBytes } from "../../ui";

export function NodeActions({ node: { node, draining, state }, cluster }: { node: ClusterNode; cluster: Cluster }) {
  const sizeOf = (shard: number) => formatBytes(cluster.shards?.find((s) => s.shard === shard)?.bytes ?? 0);
  return (
    <ActionMenu label={`Actions for node ${node}`}>
      {draining ? (
        <Action
          label="Undo drain"
          right={api.nodeDrain.scope}
          description={`Node ${node} will receive replicas again.`}
          run={() => api.nodeDrain({ node, undo: 1 })}
          done={`Node ${node} can hold replicas again`}
        />
      ) : (
        <Action
          label="Drain"
          title={`Drain node ${node}`}
          right={api.nodeDrain.scope}
          description="The node's replicas move to other nodes while the game keeps running. You can stop the node once it shows as drained."
          preview={() => api.nodeDrainPlan({ node })}
          renderPreview={({ moves }) => (
            <DataTable
              name="Plan"
              rows={moves}
              empty="This node holds no replicas"
              columns={[
                { title: "Replica", value: (m) => `Shard ${m.shard}` },
                { title: "Expected destination", value: (m) => `Node ${m.to}` },
                { title: "Size", value: (m) => sizeOf(m.shard), numeric: true },
              ]}
            />
          )}
          run={() => api.nodeDrain({ node })}
          done={`Draining node ${node}`}
        />
      )}
      <Action
        label="Forget"
        title={`Forget node ${node}`}
        right={api.nodeForget.scope}
        disabled={state !== "dead" && "Only a dead node can be forgotten."}
        danger={`Node ${node} is removed from the cluster permanently. Do this only if it will not return.`}
        run={() => api.nodeForget({ node })}
        done={`Removed node ${node}`}
      />
    </ActionMenu>
  );
}

export function TransferLeader({ shard }: { shard: ClusterShard }) {
  const followers = shard.replicas.filter((r) => r.voter && r.reachable && r.node !== shard.leader);
  return (
    <Action
      label="Change leader"
      title={`Change the leader of shard ${shard.shard}`}
      right={api.shardTransfer.scope}
      disabled={followers.length === 0 && "The shard has no follower."}
      description="Writes to the shard pause briefly. The cluster may later move leaders again to balance the nodes."
      fields={{
        node: field.select(
          "New leader",
          followers.map((r) => ({ value: String(r.node), label: `Node ${r.node}` })),
        ),
      }}
      run={({ node }) => api.shardTransfer({ shard: shard.shard, node: Number(node) })}
      done="Requested the change of leader"
    />
  );
}
