import { Badge, Button, Group } from "@mantine/core";
import { api, type Purchase } from "../../api.gen";
import {
  Action,
  ActionMenu,
  Facts,
  Id,
  JsonView,
  PagedTable,
  PlayerLink,
  SelectFilter,
  TextFilter,
  Time,
  useDialog,
  useParam,
  UserText,
} from "../../ui";
import { Name } from "../players/parts";
import { PlayerFilter } from "../players/picker";

const kinds = [
  { value: "", label: "One-time purchases" },
  { value: "subscriptions", label: "Subscriptions" },
];

const colors: Record<string, string> = { refunded: "red", expired: "gray" };

function Status({ status, environment }: Purchase) {
  return (
    <Group gap={4}>
      <Badge color={colors[status] ?? "teal"} tt="capitalize">
        {status}
      </Badge>
      {environment === "sandbox" && <Badge color="orange">Sandbox</Badge>}
    </Group>
  );
}

function Details(p: Purchase) {
  return (
    <Facts
      items={{
        Transaction: p.transaction_id,
        Store: p.store,
        Status: <Status {...p} />,
        Purchased: <Time value={p.purchased} />,
        Expires: <Time value={p.expires} />,
        Refunded: <Time value={p.refunded} />,
        "Store's response": p.response && <JsonView text={p.response} />,
        "Latest notification": p.notification && <JsonView text={p.notification} />,
      }}
    />
  );
}

function PurchaseActions({ purchase: p, subscription }: { purchase: Purchase; subscription: boolean }) {
  const open = useDialog();
  return (
    <>
      <Button
        variant="subtle"
        size="compact-sm"
        onClick={() => open({ title: p.product_id, wide: true, content: () => <Details {...p} /> })}
      >
        Details
      </Button>
      <ActionMenu label="Change purchase">
        <Action
          label={p.refunded ? "Mark as paid" : "Mark as refunded"}
          right={api.purchaseRefund.scope}
          danger={
            <>
              Your game will see <Name>{p.product_id}</Name> as {p.refunded ? "paid" : "refunded"}. This only corrects
              the record: it moves no money or items, and runs no script.
            </>
          }
          run={() =>
            api.purchaseRefund({
              transaction_id: p.transaction_id,
              store: p.store,
              environment: p.environment,
              product_id: p.product_id,
              subscription,
              refunded: !p.refunded,
            })
          }
          done="The purchase is updated"
        />
      </ActionMenu>
    </>
  );
}

/** The purchases of one buyer, or of all players with filters. */
export function Purchases({ buyer }: { buyer?: string }) {
  const [player] = useParam("player");
  const transaction_id = useParam("transaction")[0].trim();
  const subscriptions = useParam("kind")[0] === "subscriptions";
  const filter = transaction_id && !buyer ? { transaction_id } : { user_id: buyer ?? player };
  return (
    <>
      <Group gap="xs">
        <SelectFilter param="kind" label="Kind" options={kinds} />
        {!buyer && <TextFilter param="transaction" label="Transaction id" />}
        {!buyer && !transaction_id && <PlayerFilter />}
      </Group>
      <PagedTable
        name={subscriptions ? "Subscriptions" : "Purchases"}
        deps={[filter]}
        load={(cursor) =>
          api.purchaseList({ ...filter, subscriptions, cursor }).then((r) => ({ rows: r.purchases, next: r.cursor }))
        }
        empty={subscriptions ? "No subscriptions found" : "No purchases found"}
        columns={[
          { title: "Purchased", value: (p) => p.purchased, render: (p) => <Time value={p.purchased} /> },
          {
            title: "Player",
            value: (p) => p.user_id,
            render: (p) => (p.user_id ? <PlayerLink id={p.user_id} name={p.username} /> : "Unknown"),
            exportOnly: !!buyer,
          },
          {
            title: "Product",
            value: (p) => p.product_id,
            render: (p) => <UserText width={200}>{p.product_id}</UserText>,
          },
          { title: "Store", value: (p) => p.store },
          {
            title: "Transaction",
            value: (p) => p.transaction_id,
            render: (p) => <Id value={p.transaction_id} />,
            exportOnly: subscriptions,
          },
          {
            title: "Expires",
            value: (p) => p.expires,
            render: (p) => <Time value={p.expires} />,
            exportOnly: !subscriptions,
          },
          { title: "Status", value: (p) => p.status, render: Status },
          { title: "Environment", value: (p) => p.environment, exportOnly: true },
        ]}
        actions={(p) => <PurchaseActions purchase={p} subscription={subscriptions} />}
      />
    </>
  );
}
