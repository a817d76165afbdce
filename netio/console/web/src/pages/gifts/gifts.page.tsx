import { Alert, Badge } from "@mantine/core";
import { Gift } from "lucide-react";
import { useState } from "react";
import { api, type GiftPreview } from "../../api.gen";
import { Action, definePage, field, formatNumber, Page, PagedTable, plural, Time, UserText } from "../../ui";

export default definePage({
  path: "/gifts",
  title: "Gifts",
  right: api.giftList.scope,
  nav: { section: "Game", icon: Gift, order: 75 },
  component: Gifts,
});

const common = {
  name: field.name("Name", { required: true, description: "Each name is sent only once. It appears in ledgers." }),
  currency: field.name("Currency", { required: true, half: true }),
  amount: field.integer("Amount", { required: true, half: true, min: 1 }),
  subject: field.text("Subject", { required: true, description: "The text of the players' notification." }),
  code: field.integer("Notification code", { initial: 1, required: true, half: true, min: 1, max: 2 ** 31 - 1 }),
  days: field.integer("Days to receive it", { initial: 365, required: true, half: true, min: 1, max: 3650 }),
};

type Values = Record<keyof typeof common, string> & { list?: string; skip_unknown?: boolean };

const recipients = (list?: string) => (list === undefined ? { everyone: true } : { list: field.base64Of(list) });

function request({ currency, amount, code, days, list, ...rest }: Values) {
  return { ...rest, ...recipients(list), amounts: { [currency]: amount }, code: Number(code), days: Number(days) };
}

function Preview({ players, column, duplicates, unknown, unknown_rows }: GiftPreview) {
  return (
    <>
      <div>
        <b>{plural(players, "player")}</b> will receive the gift.{" "}
        {column && (
          <>
            They were read from <UserText>{column}</UserText>.
          </>
        )}
        {duplicates > 0 && ` ${plural(duplicates, "row")} repeat a player, who gets it once.`}
      </div>
      {unknown > 0 && (
        <Alert color="orange" title={`No account for ${plural(unknown, "row")}`}>
          <UserText wrap>{unknown_rows.join("\n")}</UserText>
        </Alert>
      )}
    </>
  );
}

const sending = {
  right: api.giftSend.scope,
  submit: "Send",
  danger: "A gift can be stopped, but those who have received it keep it. Check the currency's spelling and case.",
  preview: (v: Values) => api.giftPreview(recipients(v.list)),
  previewKey: (v: Values) => v.list ?? "everyone",
  renderPreview: (p: GiftPreview) => <Preview {...p} />,
  run: (v: Values) => api.giftSend(request(v)),
  done: "The gift is sent",
};

function Gifts() {
  const [now] = useState(() => Date.now());
  const active = (g: { stopped: boolean; ends: string }) => !g.stopped && Number(g.ends) / 1000 > now;
  const list = field.file("List of players", {
    required: true,
    description: 'A CSV or text file with a column of user ids, or one headed "username".',
  });
  return (
    <Page
      title="Gifts"
      description="Currency and a notification for many players. Each receives a gift once, when next active."
      actions={
        <>
          <Action
            {...sending}
            label="Send to a list"
            fields={{ list, ...common, skip_unknown: field.checkbox("Send it even if some players are unknown") }}
          />
          <Action {...sending} label="Send to everyone" fields={common} />
        </>
      }
    >
      <PagedTable
        name="Gifts"
        deps={[]}
        empty="No gifts yet"
        load={(cursor) =>
          api.giftList({ cursor: cursor || undefined }).then((r) => ({ rows: r.gifts, next: r.next ?? "" }))
        }
        columns={[
          { title: "Name", value: (g) => g.name },
          {
            title: "Amounts",
            value: (g) =>
              Object.entries(g.amounts)
                .map(([currency, n]) => `${formatNumber(n)} ${currency}`)
                .join(", "),
          },
          { title: "Subject", value: (g) => g.subject },
          { title: "For", value: (g) => (g.listed ? plural(g.listed, "player") : "Everyone") },
          { title: "Sent", render: (g) => <Time micros={g.sent} /> },
          { title: "Ends", render: (g) => <Time micros={g.ends} /> },
          {
            title: "Status",
            render: (g) => (
              <Badge color={active(g) ? "teal" : "gray"}>
                {active(g) ? "Active" : g.stopped ? "Stopped" : "Ended"}
              </Badge>
            ),
          },
        ]}
        actions={(g) =>
          active(g) && (
            <Action
              label="Stop"
              title={`Stop ${g.name}`}
              right={api.giftStop.scope}
              danger="Players who have not received the gift yet will never get it. The others keep it."
              run={() => api.giftStop({ name: g.name })}
              done="The gift is stopped"
            />
          )
        }
      />
    </Page>
  );
}
