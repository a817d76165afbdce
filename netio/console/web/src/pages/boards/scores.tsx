import { Badge, Group } from "@mantine/core";
import { api, type Score } from "../../api.gen";
import {
  Action,
  field,
  formatNumber,
  Id,
  jsonError,
  PagedTable,
  PageLink,
  PlayerLink,
  Time,
  UserText,
  type Column,
} from "../../ui";
import { boardUrl } from "./boards";

const rank: Column<Score> = { title: "Rank", value: (s) => s.rank, numeric: true, width: 60 };
const values: Column<Score>[] = [
  { title: "Score", value: (s) => s.score, numeric: true },
  { title: "Subscore", value: (s) => s.subscore, numeric: true },
  {
    title: "Metadata",
    value: (s) => s.metadata,
    render: (s) => (
      <UserText mono width={140}>
        {s.metadata}
      </UserText>
    ),
  },
  { title: "Updated", value: (s) => s.updated, render: (s) => <Time value={s.updated} /> },
];

function scoreActions(s: Score) {
  const target = { board: s.board, owner_id: s.owner_id, period: s.period };
  const owner = s.username || s.owner_id;
  // The native protocol allows metadata that is not JSON.
  const editor = s.metadata && jsonError(s.metadata) ? field.multiline : field.json;
  const metadata = editor("Metadata", { initial: s.metadata, required: !!s.metadata });
  const unchanged = metadata.finish?.(metadata.initial) ?? s.metadata;
  return (
    <>
      <Action
        label="Correct"
        title={`Correct the score of ${owner}`}
        right={api.scoreSet.scope}
        description="The new score replaces the old one, even if it is worse. Saving fails if the score has changed meanwhile."
        fields={{
          score: field.integer("Score", { initial: s.score, required: true, half: true }),
          subscore: field.integer("Subscore", { initial: s.subscore, required: true, half: true }),
          metadata,
        }}
        run={(v) =>
          api.scoreSet({
            ...target,
            ...v,
            old_score: s.score,
            old_subscore: s.subscore,
            metadata: v.metadata === unchanged ? undefined : v.metadata,
          })
        }
        done="Score corrected"
      />
      <Action
        label="Remove"
        title={`Remove the score of ${owner}`}
        right={api.scoreRemove.scope}
        danger={
          <>
            This permanently removes the score of {formatNumber(s.score)} from this period of{" "}
            <UserText>{s.board}</UserText>. The players below it move up. Rewards that were already granted stay.
          </>
        }
        run={() => api.scoreRemove(target)}
        done="Score removed"
      />
    </>
  );
}

function owner(s: Score) {
  if (s.is_player)
    return (
      <Group gap={6}>
        <PlayerLink id={s.owner_id} name={s.username} />
        {s.banned && <Badge color="red">Banned</Badge>}
        {s.shown_as && (
          <span>
            shown as <UserText width={160}>{s.shown_as}</UserText>
          </span>
        )}
      </Group>
    );
  return (
    <>
      {s.username && <UserText width={160}>{s.username}</UserText>} <Id value={s.owner_id} />
    </>
  );
}

/** The ranking in one period of a board, or one owner's score in it. Period 0 is the current period. */
export function BoardScores(props: { board: string; period: number; owner: string }) {
  const filter = { board: props.board, period: props.period, owner_id: props.owner };
  return (
    <PagedTable
      name="Scores"
      deps={[filter]}
      empty={props.owner ? "This player has no score in this period" : "No scores in this period"}
      load={(cursor) => api.scoreList({ ...filter, cursor }).then((r) => ({ rows: r.scores, next: r.cursor }))}
      columns={[
        rank,
        { title: "Player", value: (s) => s.username, render: owner },
        { title: "Banned", value: (s) => !!s.banned, exportOnly: true },
        { title: "Owner id", value: (s) => s.owner_id, exportOnly: true },
        ...values,
      ]}
      actions={scoreActions}
    />
  );
}

/** The Scores tab of a player's page. */
export function PlayerScores({ id }: { id: string }) {
  return (
    <PagedTable
      name="Scores"
      deps={[id]}
      empty="This player has no scores"
      load={(cursor) => api.playerScores({ user_id: id, cursor }).then((r) => ({ rows: r.scores, next: r.cursor }))}
      columns={[
        {
          title: "Board",
          value: (s) => s.board,
          render: (s) => (
            <PageLink to={boardUrl(s, s.period)}>
              <UserText width={180}>{s.board}</UserText>
            </PageLink>
          ),
        },
        { title: "Period ends", value: (s) => s.period, render: (s) => <Time seconds={s.period} /> },
        rank,
        ...values,
      ]}
      actions={scoreActions}
    />
  );
}
