import { Badge, Text } from "@mantine/core";
import { CalendarClock } from "lucide-react";
import { useState } from "react";
import { api, type Job } from "../../api.gen";
import {
  definePage,
  Empty,
  formatDuration,
  None,
  Page,
  PagedTable,
  TextFilter,
  Time,
  useParam,
  UserText,
} from "../../ui";
import { every, kindLabel, lastErrorColumn, Missing } from "./script-status";

export default definePage({
  path: "/jobs",
  title: "Jobs",
  right: api.modulesJobs.scope,
  nav: { section: "Develop", icon: CalendarClock, order: 30 },
  component: Jobs,
});

function State({ running, last }: Job) {
  if (running > 0) return <Badge>Running</Badge>;
  if (!last) return <Badge color="gray">Waiting</Badge>;
  return last.failed ? <Badge color="red">Failed</Badge> : <Badge color="teal">OK</Badge>;
}

function LastRun({ last, name }: Job) {
  if (!last) return <None />;
  return (
    <>
      <Time value={last.started} />
      <Text size="xs" c="dimmed">
        {formatDuration(last.seconds)} on node {last.node}
        {!name && (
          <>
            , for <UserText width={140}>{last.subject}</UserText>
          </>
        )}
      </Text>
    </>
  );
}

function Jobs() {
  const [q] = useParam("q");
  const [missing, setMissing] = useState<number[]>([]);
  async function load(cursor: string) {
    const page = await api.modulesJobs({ q, cursor });
    setMissing(page.missing);
    return { rows: page.jobs, next: page.cursor };
  }
  return (
    <Page
      title="Jobs"
      description="Functions that run once per cluster, on a schedule or after an event. Runs are counted since each node started."
    >
      <TextFilter param="q" label="Job name" />
      <Missing nodes={missing} />
      <PagedTable
        name="Jobs"
        deps={[q]}
        every={every}
        load={load}
        empty={
          q ? (
            "No job matches"
          ) : (
            <Empty icon={CalendarClock} title="The modules have no jobs">
              Schedule a function with <code>register_cron</code>.
            </Empty>
          )
        }
        columns={[
          { title: "Job", value: (j) => j.name ?? kindLabel(j.kind) },
          { title: "State", render: (j) => <State {...j} /> },
          { title: "Schedule (UTC)", value: (j) => j.schedule, render: (j) => <UserText mono>{j.schedule}</UserText> },
          { title: "Last run", value: (j) => j.last?.started, render: (j) => <LastRun {...j} /> },
          { title: "Next run", value: (j) => j.next, render: (j) => <Time value={j.next} /> },
          { title: "Runs", value: (j) => j.runs, numeric: true },
          { title: "Errors", value: (j) => j.errors, numeric: true },
          lastErrorColumn,
        ]}
      />
    </Page>
  );
}
