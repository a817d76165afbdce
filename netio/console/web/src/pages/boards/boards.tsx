// The parts that the pages for leaderboards and tournaments share.
import { Badge } from "@mantine/core";
import type { Board } from "../../api.gen";
import { href, PageLink, type Column } from "../../ui";

export const sorts = { descending: "Highest first", ascending: "Lowest first" } as Record<string, string>;
export const operators = { best: "Keep the best", set: "Replace", incr: "Add", decr: "Subtract" } as Record<
  string,
  string
>;

/** The list page to which a board belongs. */
export const listOf = (b: Pick<Board, "tournament">) =>
  b.tournament ? { title: "Tournaments", to: "/tournaments" } : { title: "Leaderboards", to: "/leaderboards" };

export const boardUrl = (b: Pick<Board, "board" | "tournament">, period?: number) =>
  href(`${listOf(b).to}/board`, { id: b.board, period: period || undefined });

export function StatusBadge({ status }: { status?: string }) {
  return (
    status && (
      <Badge tt="capitalize" color={{ open: "teal", upcoming: "blue" }[status] ?? "gray"}>
        {status}
      </Badge>
    )
  );
}

export const idColumn: Column<Board> = {
  title: "Id",
  value: (b) => b.board,
  render: (b) => <PageLink to={boardUrl(b)}>{b.board}</PageLink>,
};
