import { Badge, Box, Button, Group, Text } from "@mantine/core";
import { Pause, Play, Terminal } from "lucide-react";
import { useState } from "react";
import { api, type LogLine, type Logs } from "../../api.gen";
import {
  DataTable,
  definePage,
  Empty,
  Loaded,
  Page,
  plural,
  SelectFilter,
  TextFilter,
  Time,
  useData,
  useParam,
  UserText,
  type Column,
} from "../../ui";
import { every, Missing } from "./script-status";

export default definePage({
  path: "/logs",
  title: "Logs",
  right: api.modulesLogs.scope,
  nav: { section: "Develop", icon: Terminal, order: 20 },
  component: LogsPage,
});

/** How many lines the page keeps. */
const linesMax = 500;

const levels = [
  { value: "", label: "All levels" },
  { value: "info", label: "Info and above" },
  { value: "warn", label: "Warnings and errors" },
  { value: "error", label: "Errors" },
];
const colors: Record<string, string> = { DEBUG: "gray", INFO: "blue", WARN: "orange", ERROR: "red" };

const isGap = (line: LogLine) => !!line.dropped || !!line.restarted;

function Message({ line }: { line: LogLine }) {
  if (isGap(line)) {
    return (
      <Text inherit fw={550}>
        {line.restarted && "The node restarted, so lines may be missing here. "}
        {line.dropped && `${plural(line.dropped, "line is", "lines are")} missing here.`}
      </Text>
    );
  }
  return (
    <>
      <UserText mono wrap>
        {line.message}
      </UserText>{" "}
      {line.fields && (
        <Box component="span" c="dimmed">
          <UserText mono wrap>
            {line.fields}
          </UserText>
        </Box>
      )}
    </>
  );
}

const columns: Column<LogLine>[] = [
  { title: "Time", width: 160, render: (l) => !isGap(l) && <Time value={l.time} /> },
  { title: "Node", width: 60, value: (l) => l.node },
  {
    title: "Level",
    width: 90,
    render: (l) => (isGap(l) ? <Badge variant="filled">Gap</Badge> : <Badge color={colors[l.level]}>{l.level}</Badge>),
  },
  { title: "Message", render: (l) => <Message line={l} /> },
];

function LogsPage() {
  const [q] = useParam("q");
  const [level] = useParam("level");
  const [node] = useParam("node");
  const [paused, setPaused] = useState(false);
  async function load(previous?: Logs) {
    if (paused && previous) return previous; // returning to the browser tab also triggers a load
    const next = await api.modulesLogs({ q, level: level || undefined, node: Number(node), after: previous?.position });
    return { ...next, lines: [...next.lines, ...(previous?.lines ?? [])].slice(0, linesMax) };
  }
  const logs = useData(["logs", q, level, node], load, { every: paused ? undefined : every });
  const nodes = [...new Set(["", ...(logs.data?.nodes.map(String) ?? []), node])];
  const Icon = paused ? Play : Pause;
  return (
    <Page
      title="Logs"
      description={`The latest ${linesMax} lines from scripts on all nodes, newest first.`}
      badges={paused ? <Badge color="gray">Paused</Badge> : logs.isSuccess && <Badge color="teal">Live</Badge>}
      actions={
        <Button variant="default" leftSection={<Icon size={15} />} onClick={() => setPaused(!paused)}>
          {paused ? "Resume" : "Pause"}
        </Button>
      }
    >
      <Group gap="xs">
        <TextFilter param="q" label="Text in a message or field" />
        <SelectFilter param="level" label="Level" options={levels} />
        <SelectFilter
          param="node"
          label="Node"
          options={nodes.map((value) => ({ value, label: value ? `Node ${value}` : "All nodes" }))}
        />
      </Group>
      <Missing nodes={logs.data?.missing ?? []} />
      <Loaded query={logs}>
        {({ lines }) => (
          <DataTable
            name="Log lines"
            rows={lines}
            columns={columns}
            empty={
              <Empty icon={Terminal} title="No matching lines yet">
                Debug lines appear only if a node’s log level is debug.
              </Empty>
            }
          />
        )}
      </Loaded>
    </Page>
  );
}
