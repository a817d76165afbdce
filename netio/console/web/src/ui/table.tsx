import { Button, Group, Table, Text, VisuallyHidden } from "@mantine/core";
import { notifications } from "@mantine/notifications";
import { useMutation } from "@tanstack/react-query";
import { ChevronLeft, ChevronRight, Download } from "lucide-react";
import type { ReactNode } from "react";
import { useLocation, useNavigate, useSearchParams } from "react-router";
import { api } from "../api.gen";
import { download, toCsv, type Cell } from "./csv";
import { Loaded, useData } from "./data";
import { InRow } from "./dialog";
import { formatNumber, plural } from "./format";
import { Empty } from "./states";
import { href } from "./url";
import { Value } from "./values";

/** An export stops when it reaches either of these limits. */
const exportRowsMax = 10_000;
const exportPagesMax = 500;

export interface Column<Row> {
  title: string;
  /** The plain value. It is exported to CSV, and shown as untrusted text unless render is set. */
  value?: (row: Row) => Cell;
  render?: (row: Row) => ReactNode;
  /** Aligns the column to the right and adds thousands separators. */
  numeric?: boolean;
  /** Leaves the column out of the table, but not out of the CSV file. */
  exportOnly?: boolean;
  width?: number | string;
}

interface TableProps<Row> {
  /** What the rows are, such as "Players". It labels the table and names the CSV file. */
  name: string;
  columns: Column<Row>[];
  /** The controls at the end of a row: Action or ActionMenu elements. */
  actions?: (row: Row) => ReactNode;
  /** A sentence or an Empty element to show if there are no rows. */
  empty?: ReactNode;
}

function cell<Row>(column: Column<Row>, row: Row) {
  if (column.render) return column.render(row);
  const value = column.value?.(row);
  if (column.numeric && value != null && typeof value !== "boolean") return formatNumber(value);
  return <Value>{value}</Value>;
}

function Rows<Row>({ name, columns, actions, empty = "Nothing here yet", rows }: TableProps<Row> & { rows: Row[] }) {
  if (rows.length === 0) return typeof empty === "string" ? <Empty title={empty} /> : empty;
  const shown = columns.filter((c) => !c.exportOnly);
  return (
    <div className="table">
      <Table
        aria-label={name}
        horizontalSpacing="sm"
        verticalSpacing={8}
        borderColor="var(--line)"
        highlightOnHover
        highlightOnHoverColor="var(--canvas)"
      >
        <Table.Thead>
          <Table.Tr>
            {shown.map((c) => (
              <Table.Th key={c.title} w={c.width} mod={{ numeric: c.numeric }}>
                {c.title}
              </Table.Th>
            ))}
            {actions && (
              <Table.Th w={1}>
                <VisuallyHidden>Actions</VisuallyHidden>
              </Table.Th>
            )}
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          <InRow value>
            {rows.map((row, i) => (
              <Table.Tr key={i}>
                {shown.map((c) => (
                  <Table.Td key={c.title} mod={{ numeric: c.numeric }}>
                    {cell(c, row)}
                  </Table.Td>
                ))}
                {actions && (
                  <Table.Td py={0}>
                    <Group gap={4} justify="end" wrap="nowrap" miw="max-content">
                      {actions(row)}
                    </Group>
                  </Table.Td>
                )}
              </Table.Tr>
            ))}
          </InRow>
        </Table.Tbody>
      </Table>
    </div>
  );
}

/** A table of a few rows that are already loaded. */
export function DataTable<Row>(props: TableProps<Row> & { rows: Row[] }) {
  return (
    <div className="panel">
      <Rows {...props} />
    </div>
  );
}

interface PagedProps<Row> extends TableProps<Row> {
  /** Every value that load depends on. Together with name, it identifies the cached pages. */
  deps: unknown[];
  /** Fetches one page. The cursor is empty for the first page, and next is empty on the last. */
  load: (cursor: string) => Promise<{ rows: Row[] | null | undefined; next?: string }>;
  /** The query parameter for the cursor. Set it if a view has more than one table. */
  param?: `${string}cursor`;
  /** The refresh interval in milliseconds. */
  every?: number;
  /** Controls above the table that act on the rows of the current page. */
  toolbar?: (rows: Row[]) => ReactNode;
  /** Replaces the CSV export, for a table that the server can export itself. */
  exportAll?: () => Promise<void>;
}

async function exportCsv<Row>({ name, columns, load }: PagedProps<Row>) {
  const view = new URL(location.href);
  view.searchParams.delete("q"); // it may be a device id, which must stay out of the audit log
  await api.consoleExport({ table: name, view: view.pathname + view.search });
  const exported = columns.filter((c) => c.value);
  const lines: Cell[][] = [];
  let cursor = "";
  let pages = 0;
  do {
    const { rows, next } = await load(cursor);
    for (const row of rows ?? []) lines.push(exported.map((c) => c.value?.(row)));
    cursor = next ?? "";
  } while (cursor && lines.length < exportRowsMax && ++pages < exportPagesMax);
  const numeric = exported.map((c) => !!c.numeric);
  download(`${name.toLowerCase()}.csv`, toCsv([exported.map((c) => c.title), ...lines], numeric));
  if (cursor) {
    const message = `The file has only the first ${plural(lines.length, "row")}. Use filters to export other rows.`;
    notifications.show({ color: "yellow", autoClose: false, message });
  }
}

/** Keeps the current cursor in the URL, and the cursors of earlier pages in the history entry. */
function useCursor(param: string) {
  const [params] = useSearchParams();
  const navigate = useNavigate();
  const state = useLocation().state as Record<string, string[]> | null;
  const cursor = params.get(param) ?? "";
  const earlier = state?.[param] ?? [];
  function go(to: string, trail: string[]) {
    const search = href("", { ...Object.fromEntries(params), [param]: to });
    void navigate({ search }, { state: { ...state, [param]: trail } });
  }
  return {
    cursor,
    backLabel: cursor && earlier.length === 0 ? "First page" : "Previous",
    back: () => go(earlier.at(-1) ?? "", earlier.slice(0, -1)),
    forward: (next: string) => go(next, [...earlier, cursor]),
  };
}

/** A table that loads one page at a time, and can export its rows as CSV. */
export function PagedTable<Row>(props: PagedProps<Row>) {
  const { name, deps, load, every, param = "cursor" } = props;
  const { cursor, backLabel, back, forward } = useCursor(param);
  const page = useData(["table", name, deps, cursor], () => load(cursor), { every });
  const csv = useMutation({
    mutationFn: () => props.exportAll?.() ?? exportCsv(props),
    onError: ({ message }) => notifications.show({ color: "red", title: "The export failed", message }),
  });
  const rows = page.data?.rows ?? [];
  const next = page.data?.next ?? "";
  const empty = next ? "No matches so far. Choose Next to search further." : cursor ? "No more rows" : props.empty;
  return (
    <div className="panel">
      {rows.length > 0 && props.toolbar && (
        <Group px="sm" pt="sm" gap="xs">
          {props.toolbar(rows)}
        </Group>
      )}
      <Loaded query={page}>{() => <Rows {...props} rows={rows} empty={empty} />}</Loaded>
      {(rows.length > 0 || cursor || next) && (
        <Group className="table-footer" px="sm" py={8} gap="xs">
          <Text size="xs" c="dimmed" mr="auto">
            {page.data && plural(rows.length, "row")}
          </Text>
          <Button
            size="xs"
            variant="subtle"
            color="gray"
            leftSection={<Download size={14} />}
            loading={csv.isPending}
            onClick={() => csv.mutate()}
          >
            Export CSV
          </Button>
          {(cursor || next) && (
            <>
              <Button
                size="xs"
                variant="default"
                leftSection={<ChevronLeft size={14} />}
                disabled={!cursor}
                onClick={back}
              >
                {backLabel}
              </Button>
              <Button
                size="xs"
                variant="default"
                rightSection={<ChevronRight size={14} />}
                disabled={!next && !page.isPending}
                onClick={() => next && forward(next)}
              >
                Next
              </Button>
            </>
          )}
        </Group>
      )}
    </div>
  );
}
