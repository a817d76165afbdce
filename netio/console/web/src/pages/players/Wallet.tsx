import { Box, Text, Title } from "@mantine/core";
import { api, type LedgerEntry, type Player } from "../../api.gen";
import { Action, field, formatNumber, Loaded, PagedTable, Panel, Time, useData, UserText } from "../../ui";
import { JsonCell, Name } from "./parts";

function Balances({ balances }: { balances: Record<string, string> }) {
  const all = Object.entries(balances);
  return (
    <Box display="flex" mah={240} style={{ flexWrap: "wrap", gap: "8px 48px", overflowY: "auto" }}>
      {all.length === 0 && <Box c="dimmed">The wallet is empty.</Box>}
      {all.map(([currency, amount]) => (
        <div key={currency}>
          <Box fz="xs" fw={550} c="dimmed">
            <UserText width={200}>{currency}</UserText>
          </Box>
          <Box fz={24} fw={620}>
            {formatNumber(amount)}
          </Box>
        </div>
      ))}
    </Box>
  );
}

function changeText({ amounts }: LedgerEntry) {
  return Object.entries(amounts)
    .map(([currency, n]) => `${currency} ${n.startsWith("-") ? "" : "+"}${formatNumber(n)}`)
    .join(", ");
}

/** Asks for a currency, and shows its balance or warns that it is new, which may be a typing error. */
function currencyField(balances: Record<string, string> | undefined): field.Field<string> {
  const input = field.name("Currency", { required: true, half: true, placeholder: Object.keys(balances ?? {})[0] });
  return {
    ...input,
    render: (currency, set, error) => {
      const balance = new Map(Object.entries(balances ?? {})).get(currency);
      return (
        <>
          {input.render(currency, set, error)}
          <Text size="xs" mt={4} aria-live="polite" c={balance ? "dimmed" : "var(--mantine-color-orange-light-color)"}>
            {balances &&
              currency &&
              (balance
                ? `Balance: ${formatNumber(balance)}`
                : "This adds a new currency to the wallet. Check its spelling and case.")}
          </Text>
        </>
      );
    },
  };
}

export function Wallet({ player: { user_id, username } }: { player: Player }) {
  const wallet = useData(["wallet", user_id], () => api.walletGet({ user_id }));
  const change = (
    <Action
      label="Change balance"
      primary
      right={api.walletUpdate.scope}
      description={
        <>
          The amount is added to the wallet of <Name>{username}</Name>. A negative amount is deducted.
        </>
      }
      fields={{
        currency: currencyField(wallet.data?.balances),
        amount: field.integer("Amount", { required: true, half: true }),
        reason: field.text("Reason", { description: "It is stored in the ledger and the audit log." }),
      }}
      run={(v, _, request_id) =>
        api.walletUpdate({ user_id, amounts: { [v.currency]: v.amount }, reason: v.reason, request_id })
      }
      done="The balance is changed"
    />
  );
  return (
    <>
      <Panel title="Balances" actions={change}>
        <Loaded query={wallet}>{(data) => <Balances {...data} />}</Loaded>
      </Panel>
      <Title order={2}>Ledger</Title>
      <PagedTable
        name="Ledger"
        deps={[user_id]}
        load={(cursor) => api.walletLedger({ user_id, cursor }).then((r) => ({ rows: r.entries, next: r.cursor }))}
        empty="The ledger has no entries"
        columns={[
          { title: "Entry", value: (e) => e.number, numeric: true, width: 1 },
          { title: "Time", value: (e) => e.time, render: (e) => <Time value={e.time} /> },
          { title: "Change", value: changeText },
          // A column of numbers for each currency, which a spreadsheet can add up.
          ...Object.keys(wallet.data?.balances ?? {}).map((currency) => ({
            title: currency,
            value: (e: LedgerEntry) => (Object.hasOwn(e.amounts, currency) ? e.amounts[currency] : ""),
            numeric: true,
            exportOnly: true,
          })),
          {
            title: "Metadata",
            value: (e) => e.metadata,
            render: (e) => <JsonCell title="Metadata" text={e.metadata} />,
          },
          { title: "Function", render: (e) => e.function && `${e.function}, version ${e.version ?? 0}` },
        ]}
        actions={({ number, metadata }) => (
          <>
            <Action
              label="Edit"
              title={`Edit ledger entry ${number}`}
              submit="Save"
              right={api.walletAnnotate.scope}
              description="This replaces the entry's metadata. To correct an amount, change the balance."
              fields={{ metadata: field.json("Metadata", { initial: metadata || "{}", required: true }) }}
              run={(v) => api.walletAnnotate({ user_id, number, ...v })}
              done="The entry is saved"
            />
            <Action
              label="Delete"
              title={`Delete ledger entry ${number}`}
              right={api.walletRemoveEntry.scope}
              danger="This permanently deletes the entry. The balances stay as they are."
              run={() => api.walletRemoveEntry({ user: user_id, number })}
              done="The entry is deleted"
            />
          </>
        )}
      />
    </>
  );
}
