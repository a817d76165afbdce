import { Badge, Box, Group, Stack } from "@mantine/core";
import { api } from "../../api.gen";
import { Action, field, PagedTable, PlayerLink, Time, UserText } from "../../ui";
import { Content } from "../chat/messages";

type Report = Awaited<ReturnType<typeof api.reportList>>["reports"][number];

/** The reported message and those around it, as they were when the report was sent. */
function Evidence({ report: { messages, seq, channel, details, username, display_name } }: { report: Report }) {
  return (
    <Stack gap={4} miw={260}>
      {details && <UserText wrap>{details}</UserText>}
      <Box c="dimmed" fz="xs">
        Named <UserText>{username}</UserText> {display_name && <UserText>{display_name}</UserText>}
        {channel && (
          <>
            {" in "}
            <UserText>{channel}</UserText>
          </>
        )}
      </Box>
      {channel && messages.length === 0 && <Box c="dimmed">Your role may not read this chat.</Box>}
      {messages.map((m) => (
        <Group key={m.seq} gap="xs" align="start" wrap="nowrap" opacity={m.seq === seq ? 1 : 0.75}>
          <Box flex="none">
            <PlayerLink id={m.sender} name={m.username} />
          </Box>
          <Content m={m} wrap />
          {m.seq === seq && (
            <Badge color="red" flex="none">
              Reported
            </Badge>
          )}
        </Group>
      ))}
    </Stack>
  );
}

/** The decisions. Each closes the reports up to the last one on the screen, and adds a note. */
function Decisions({ user_id, last }: { user_id: string; last: string }) {
  const reason = field.text("Reason", { required: true });
  const shorten = (what: string) =>
    field.checkbox(`Shorten a ${what} that lasts longer`, { description: `Otherwise the longer ${what} stays.` });
  const shared = { right: api.reportResolve.scope, done: "The reports are closed" };
  const resolve = (action: string) => (v: { reason: string; seconds?: string; username?: string; shorten?: boolean }) =>
    api.reportResolve({ user_id, last, action, ...v, seconds: Number(v.seconds ?? 0) });
  return (
    <>
      <Action
        {...shared}
        label="Mute and close"
        fields={{ reason, seconds: field.duration("Duration", [], { initial: "86400" }), shorten: shorten("mute") }}
        run={resolve("mute")}
      />
      <Action
        {...shared}
        label="Ban and close"
        danger="The player will be disconnected, and cannot log in until the ban ends."
        fields={{
          reason,
          seconds: field.duration("Duration", [{ value: "", label: "Permanent" }]),
          shorten: shorten("ban"),
        }}
        run={resolve("ban")}
      />
      <Action
        {...shared}
        label="Rename and close"
        description="This also clears the display name, and replaces the name on the player's scores."
        fields={{ reason, username: field.name("New username", { placeholder: "Random letters" }) }}
        run={resolve("rename")}
      />
      <Action {...shared} label="Dismiss" fields={{ reason }} run={resolve("dismiss")} />
    </>
  );
}

/** The Reports tab of a player's page. */
export function PlayerReports({ id }: { id: string }) {
  async function load(cursor: string) {
    const page = await api.reportList({ user: id, limit: 20, cursor: cursor || undefined });
    const rows = page.reports.map((r) => ({ ...r, open: BigInt(r.number) > BigInt(page.closed) }));
    return { rows, next: page.next ?? "" };
  }
  return (
    <PagedTable
      name="Reports"
      deps={[id]}
      empty="Nobody has reported this player in the past 90 days"
      load={load}
      toolbar={([latest]) => latest?.open && <Decisions user_id={id} last={latest.number} />}
      columns={[
        { title: "Time", render: (r) => <Time micros={r.created} />, width: 170 },
        { title: "Status", value: (r) => (r.open ? "Open" : "Closed") },
        { title: "Reporter", value: (r) => r.reporter, render: (r) => <Reporter id={r.reporter} /> },
        { title: "Reason", value: (r) => r.reason },
        { title: "Evidence", value: (r) => r.details, render: (r) => <Evidence report={r} /> },
      ]}
    />
  );
}

function Reporter({ id }: { id: string }) {
  return /^[0-]*$/.test(id) ? "The game, or a deleted player" : <PlayerLink id={id} />;
}
