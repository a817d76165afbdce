import { Network } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Loaded, Page } from "../../ui";
import "./map.css";
import { NodeMap } from "./NodeMap";
import { AddShards, Rebalance } from "./reshard";
import { Slots } from "./Slots";
import { Health, Problems, useCluster } from "./status";

export default definePage({
  path: "/cluster",
  title: "Cluster",
  right: api.clusterStatus.scope,
  nav: { section: "Operate", icon: Network, order: 10 },
  component: ClusterPage,
});

function ClusterPage() {
  const cluster = useCluster();
  return (
    <Page
      title="Cluster"
      description="Data is divided into slots. Each slot belongs to a shard, and nodes hold the shards' replicas."
      badges={cluster.isSuccess && <Health cluster={cluster.data} />}
      actions={
        <>
          <Rebalance />
          <AddShards />
        </>
      }
    >
      {cluster.data && <Problems cluster={cluster.data} />}
      <Slots />
      <Loaded query={cluster}>{(data) => <NodeMap cluster={data} />}</Loaded>
    </Page>
  );
}
