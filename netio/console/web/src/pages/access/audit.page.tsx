import { Badge, Button, Group, TextInput } from "@mantine/core";
import { ScrollText } from "lucide-react";
import { api, type AuditPage } from "../../api.gen";
import {
  definePage,
  download,
  Facts,
  Page,
  PagedTable,
  SelectFilter,
  TextFilter,
  Time,
  useDialog,
  useParam,
  UserText,
} from "../../ui";

export default definePage({
  path: "/audit",
  title: "Audit log",
  right: api.auditList.scope,
  nav: { section: "Access", icon: ScrollText, order: 30 },
  component: AuditLog,
});

const resultColors: Record<string, string> = { ok: "teal", refused: "red", failed: "orange", unknown: "gray" };

/** Returns a local time on the given date in RFC 3339 format, or undefined if the date is invalid. */
function timeOn(date: string, time: string) {
  const parsed = new Date(`${date}T${time}`);
  return isNaN(parsed.getTime()) ? undefined : parsed.toISOString();
}

function AuditLog() {
  const [search] = useParam("search");
  const [actor] = useParam("actor");
  const [result] = useParam("result");
  const [from] = useParam("from");
  const [to] = useParam("to");
  const filter = { search, actor, result, since: timeOn(from, "00:00"), until: timeOn(to, "24:00") };
  return (
    <Page
      title="Audit log"
      description="Changes, exports and refusals through the console, the command line and API keys."
    >
      <Group gap="xs">
        <TextFilter param="search" label="Player, action or any text" width={240} />
        <TextFilter param="actor" label="Actor, such as staff:ann" width={210} />
        <SelectFilter
          param="result"
          label="Result"
          options={[{ value: "", label: "All results" }, ...Object.keys(resultColors)]}
        />
        <DateFilter param="from" label="From" />
        <DateFilter param="to" label="To" />
      </Group>
      <PagedTable
        name="Audit log"
        deps={[filter]}
        empty="No entry matches"
        load={(cursor) => api.auditList({ ...filter, cursor }).then((r) => ({ rows: r.entries, next: r.cursor }))}
        exportAll={async () => download("audit.csv", await (await api.auditExport(filter)).blob())}
        columns={[
          { title: "Time", render: (e) => <Time value={e.time} /> },
          { title: "Actor", render: (e) => <UserText width={140}>{e.actor}</UserText> },
          { title: "Action", value: (e) => e.action },
          {
            title: "Target",
            width: "18%",
            render: (e) => (
              <UserText wrap mono>
                {e.target}
              </UserText>
            ),
          },
          {
            title: "Details",
            width: "32%",
            render: (e) => <UserText wrap>{[e.details, e.error].filter(Boolean).join("\n")}</UserText>,
          },
          { title: "Result", render: (e) => <Badge color={resultColors[e.result]}>{e.result}</Badge> },
        ]}
        actions={(e) => <ViewEntry entry={e} />}
      />
    </Page>
  );
}

function DateFilter({ param, label }: { param: string; label: string }) {
  const [value, setValue] = useParam(param);
  return (
    <TextInput
      type="date"
      aria-label={label}
      leftSection={label}
      leftSectionWidth={50}
      value={value}
      onChange={(e) => setValue(e.target.value, { replace: true })}
    />
  );
}

function ViewEntry({ entry: e }: { entry: AuditPage["entries"][number] }) {
  const openDialog = useDialog();
  const items = {
    Time: <Time value={e.time} />,
    Actor: e.actor,
    Role: e.role,
    Address: e.address,
    Target: e.target,
    Details: e.details,
    Result: e.result,
    Error: e.error,
  };
  return (
    <Button
      variant="subtle"
      size="compact-sm"
      onClick={() => openDialog({ title: e.action, wide: true, content: () => <Facts items={items} /> })}
    >
      View
    </Button>
  );
}
