import { Plus } from "lucide-react";
import { useNavigate } from "react-router";
import { api, type TournamentRules } from "../../api.gen";
import { Action, field, jsonError } from "../../ui";
import { boardUrl, operators, sorts } from "./boards";

const half = true;
const options = (labels: Record<string, string>) => Object.entries(labels).map(([value, label]) => ({ value, label }));
const count = (label: string, placeholder: string, max = 2 ** 31 - 1) =>
  field.integer(label, { half, min: 0, max, placeholder });

const board = field.text("Id", { half, required: true, placeholder: "The name that your game uses" });
const ranking = {
  sort: field.select("Order", options(sorts), { half }),
  operator: field.select("New scores", options(operators), { half }),
  schedule: field.text("Reset schedule (cron, UTC)", { half, placeholder: "Never, or for example 0 0 * * 1" }),
  days: count("Days to keep past periods", "All", 3650),
};
const authoritative = field.checkbox("Only server code can write scores", { half });
const metadata = field.text("Metadata (JSON)", { half, placeholder: "{}", check: jsonError });

type Values = Record<keyof typeof ranking | "board" | "metadata", string> & { authoritative: boolean };

/** Creates a board and returns the URL of its page. */
async function create(v: Values, tournament?: TournamentRules, stripes?: number) {
  const { board, sort, operator, schedule, authoritative, metadata } = v;
  const keep_seconds = v.days ? Number(v.days) * 86_400 : undefined;
  await (tournament ? api.tournamentCreate : api.boardCreate)({
    board,
    sort,
    operator,
    schedule,
    authoritative,
    metadata,
    keep_seconds,
    stripes,
    tournament,
  });
  return boardUrl({ board, tournament });
}

const shared = {
  icon: Plus,
  primary: true,
  wide: true,
  right: api.boardCreate.scope,
  description: "These settings cannot be changed later.",
};

export function CreateLeaderboard() {
  const navigate = useNavigate();
  const stripes = count("Stripes", "1, or more to split a very busy board", 64);
  return (
    <Action
      {...shared}
      label="Create leaderboard"
      fields={{ board: { ...board, half: false }, ...ranking, stripes, metadata, authoritative }}
      run={(v) => create(v, undefined, Number(v.stripes))}
      done="Leaderboard created"
      onDone={(url) => navigate(url)}
    />
  );
}

export function CreateTournament() {
  const navigate = useNavigate();
  return (
    <Action
      {...shared}
      label="Create tournament"
      right={api.tournamentCreate.scope}
      description="Only the title, the description and the end can be changed later."
      fields={{
        board,
        title: field.text("Title", { half }),
        description: field.text("Description", { half }),
        metadata,
        start: field.time("Start (now if empty)", { half }),
        end: field.time("End (never if empty)", { half }),
        minutes: field.integer("Round length in minutes", {
          half,
          min: 1,
          placeholder: "One round, from start to end",
        }),
        category: count("Category", "0", 127),
        ...ranking,
        size: count("Players per round", "Unlimited"),
        attempts: count("Attempts per player", "Unlimited"),
        join: field.checkbox("Players must join first", { half }),
        authoritative,
      }}
      run={(v) =>
        create(v, {
          title: v.title,
          description: v.description,
          start: v.start || undefined,
          end: v.end || undefined,
          duration_seconds: Number(v.minutes) * 60,
          category: Number(v.category),
          max_size: Number(v.size),
          max_attempts: Number(v.attempts),
          join_required: v.join,
        })
      }
      done="Tournament created"
      onDone={(url) => navigate(url)}
    />
  );
}
