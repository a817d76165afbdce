// The parts that the pages for matches, parties and the matchmaker share.
import { Badge, Group } from "@mantine/core";
import type { LiveMatch, Participant } from "../../api.gen";
import { None, PlayerLink, UserText, type Column } from "../../ui";

/** The refresh interval in milliseconds. */
export const every = 5000;

export const matchBadge = (m: LiveMatch) =>
  m.authoritative ? <Badge>Authoritative</Badge> : <Badge color="gray">Relayed</Badge>;

/** A column of links to players. */
export function playersColumn<Row>(title: string, players: (row: Row) => Participant[]): Column<Row> {
  return {
    title,
    value: (row) =>
      players(row)
        .map((p) => p.username || p.user_id)
        .join(" "),
    render: (row) => (
      <Group gap="0 12px">
        {players(row).map((p, i) => (
          <PlayerLink key={i} id={p.user_id} name={p.username} />
        ))}
        {players(row).length === 0 && <None />}
      </Group>
    ),
  };
}

/** A column of labels, queries or similar text. */
export function codeColumn<Row>(title: string, value: (row: Row) => string, width = 240): Column<Row> {
  return {
    title,
    value,
    render: (row) => (
      <UserText mono width={width}>
        {value(row)}
      </UserText>
    ),
  };
}
