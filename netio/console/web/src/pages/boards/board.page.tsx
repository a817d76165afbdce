import { Group, SimpleGrid } from "@mantine/core";
import { Pencil, Plus, Trash2 } from "lucide-react";
import { useNavigate } from "react-router";
import { api, type Board, type TournamentRules } from "../../api.gen";
import {
  Action,
  definePage,
  Facts,
  field,
  formatDuration,
  formatTime,
  JsonView,
  Loaded,
  Page,
  Panel,
  plural,
  SelectFilter,
  Time,
  UrlTabs,
  useData,
  useParam,
} from "../../ui";
import { playerField, PlayerFilter } from "../players/picker";
import { listOf, operators, sorts, StatusBadge } from "./boards";
import { BoardScores } from "./scores";

export default definePage({
  path: "/leaderboards/board",
  title: "Leaderboard",
  right: api.boardGet.scope,
  component: BoardPage,
});

function BoardPage() {
  const [board] = useParam("id");
  const query = useData(["board", board], () => api.boardGet({ board }));
  return (
    <Loaded query={query}>
      {(b) => (
        <Page
          title={b.tournament?.title ?? board}
          parent={listOf(b)}
          description={
            b.opens && (
              <>
                Round from <Time value={b.opens} /> until <Time value={b.closes} />
              </>
            )
          }
          badges={<StatusBadge status={b.status} />}
          actions={<Actions b={b} />}
        >
          <UrlTabs
            tabs={[
              { id: "ranking", label: "Ranking", content: <Ranking b={b} /> },
              { id: "settings", label: "Settings", content: <Settings b={b} /> },
            ]}
          />
        </Page>
      )}
    </Loaded>
  );
}

function Actions({ b }: { b: Board }) {
  const navigate = useNavigate();
  const { board } = b;
  return (
    <>
      <Action
        label="Add score"
        icon={Plus}
        right={api.scoreSet.scope}
        disabled={!!b.status && b.status !== "open" && "The tournament is not open."}
        description="The score goes into the current period, and replaces any score that the player has there."
        fields={{
          owner_id: playerField("Player"),
          score: field.integer("Score", { required: true, half: true }),
          subscore: field.integer("Subscore", { required: true, half: true, initial: 0 }),
        }}
        run={(v) => api.scoreSet({ board, ...v })}
        done="Score saved"
      />
      {b.tournament && <EditTournament board={board} rules={b.tournament} />}
      <Action
        label="Delete"
        title={`Delete ${board}`}
        icon={Trash2}
        right={api.boardDelete.scope}
        danger={`This permanently deletes the board, its ${plural(b.current.scores, "current score")} and all past periods. Players cannot write to it until it is created again.`}
        run={() => api.boardDelete({ board })}
        done="Board deleted"
        onDone={() => navigate(listOf(b).to)}
      />
    </>
  );
}

function EditTournament({ board, rules }: { board: string; rules: TournamentRules }) {
  const seconds = (time = "") => (time ? String(Date.parse(time) / 1000) : undefined);
  return (
    <Action
      label="Edit"
      title="Edit tournament"
      submit="Save"
      icon={Pencil}
      right={api.tournamentEdit.scope}
      description="The scores stay. The end can be moved while the tournament is not over."
      fields={{
        title: field.text("Title", { initial: rules.title }),
        description: field.multiline("Description", { initial: rules.description }),
        end: field.time("End", { initial: rules.end, required: !!rules.end }),
      }}
      run={(v) => api.tournamentEdit({ board, ...v, end: seconds(v.end) })}
      done="Tournament saved"
    />
  );
}

function Ranking({ b }: { b: Board }) {
  const [param] = useParam("period");
  const [owner] = useParam("player");
  const until = (end: number) => `Until ${formatTime(new Date(end * 1000)).slice(0, -3)}`;
  const current = `${b.status === "ended" ? "Last" : "Current"} period · ${plural(b.current.scores, "score")}`;
  const options = [
    { value: Number(param) === b.current.end ? param : "", label: current },
    ...(b.past ?? []).map((p) => ({ value: String(p.end), label: `${until(p.end)} · ${plural(p.scores, "score")}` })),
  ];
  // A link may name a period that is too old to be listed.
  if (!options.some((o) => o.value === param)) options.push({ value: param, label: until(Number(param)) });
  return (
    <>
      <Group gap="xs">
        <SelectFilter param="period" label="Period" options={options} />
        <PlayerFilter />
      </Group>
      <BoardScores board={b.board} period={Number(param)} owner={owner} />
    </>
  );
}

function Settings({ b }: { b: Board }) {
  return (
    <SimpleGrid cols={{ base: 1, md: 2 }}>
      <Panel title="Board">
        <Facts
          items={{
            Id: b.board,
            Order: sorts[b.sort ?? ""],
            "New scores": operators[b.operator ?? ""],
            "Written by": b.authoritative ? "Server code only" : "Players and server code",
            "Reset schedule": b.schedule ?? "Never",
            "Period ends": <Time seconds={b.current.end} />,
            "Past periods kept": keptText(b.keep_seconds),
            Stripes: b.stripes,
          }}
        />
      </Panel>
      {b.tournament && <Rules rules={b.tournament} />}
      {b.metadata && (
        <Panel title="Metadata">
          <JsonView text={b.metadata} />
        </Panel>
      )}
    </SimpleGrid>
  );
}

function Rules({ rules }: { rules: TournamentRules }) {
  return (
    <Panel title="Tournament">
      <Facts
        items={{
          Description: rules.description,
          Start: <Time value={rules.start} />,
          End: <Time value={rules.end} />,
          "Round length": formatDuration(rules.duration_seconds),
          "Players per round": rules.max_size ?? "Unlimited",
          "Attempts per player": rules.max_attempts ?? "Unlimited",
          "Must join first": !!rules.join_required,
          Category: rules.category ?? 0,
        }}
      />
    </Panel>
  );
}

/** A board that keeps all its periods reports more than the longest duration, which is 3,650 days. */
function keptText(seconds?: number): string | null {
  if (!seconds) return null;
  return seconds > 3650 * 86_400 ? "All" : formatDuration(seconds);
}
