import { Alert, Anchor } from "@mantine/core";
import { DoorClosed } from "lucide-react";
import { Link } from "react-router";
import { api } from "../api.gen";
import { Time, useCan, useData } from "../ui";

/** Shows on every page that players are refused. */
export function ClosedBanner() {
  const can = useCan();
  const { data, dataUpdatedAt } = useData(["maintenance"], () => api.maintenanceGet({}), {
    every: 10_000,
    enabled: can(api.maintenanceGet.scope),
  });
  if (data?.state !== "closed") return null;
  const overdue = data.ends !== undefined && Date.parse(data.ends) < dataUpdatedAt;
  return (
    <Alert role="status" color={overdue ? "red" : "orange"} icon={<DoorClosed size={18} />} py="xs" mb="md">
      Players are refused until the game is opened under{" "}
      <Anchor component={Link} to="/maintenance" inherit underline="always">
        Maintenance
      </Anchor>
      .
      {data.ends && (
        <>
          {overdue ? " The opening is overdue. Announced end: " : " Announced end: "}
          <Time value={data.ends} />
        </>
      )}
    </Alert>
  );
}
