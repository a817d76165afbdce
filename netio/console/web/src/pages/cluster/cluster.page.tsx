import { Network } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Loaded, Page, useData } from "../../ui";
import "./map.css";
import { NodeMap } from "./NodeMap";
import { AddShards, Rebalance } from "./reshard";
import { Slots } from "./Slots";
import { every, Health, Problems } from "./status";

export default definePage({
  path: "/cluster",
  title: "Cluster",
  right: api.clusterStatus.scope,
  nav: { section: "Operate", icon: Network, order: 10 },
  component: ClusterPage,
});

/** Fetches everything at once, so that the slot counts on the page agree. */
async function load() {
  const [cluster, { groups }, moves] = await Promise.all([
    api.clusterStatus({}),
    api.clusterSlots({}),
    api.reshardProgress({}),
  ]);
  return { cluster, groups, moves };
}

function ClusterPage() {
  const map = useData(["cluster map"], load, { every });
  return (
    <Page
      title="Cluster"
      description="Data is divided into slots. Each slot belongs to a shard, and nodes hold the shards' replicas."
      badges={map.isSuccess && <Health cluster={map.data.cluster} />}
      actions={
        <>
          <Rebalance />
          <AddShards />
        </>
      }
    >
      <Loaded query={map}>
        {({ cluster, groups, moves }) => (
          <>
            <Problems cluster={cluster} />
            <Slots groups={groups} moves={moves} />
            <NodeMap cluster={cluster} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
