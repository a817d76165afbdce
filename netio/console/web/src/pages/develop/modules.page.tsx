import { Alert, Badge, Group } from "@mantine/core";
import { notifications } from "@mantine/notifications";
import { Blocks, RefreshCw, TriangleAlert, Undo2 } from "lucide-react";
import { useState } from "react";
import { api, type Modules } from "../../api.gen";
import {
  Action,
  DataTable,
  definePage,
  Empty,
  formatBytes,
  formatDuration,
  href,
  Loaded,
  None,
  Page,
  PagedTable,
  PageLink,
  SelectFilter,
  TextFilter,
  Time,
  UrlTabs,
  useData,
  useParam,
  UserText,
  Value,
} from "../../ui";
import { every, kindLabel, lastErrorColumn, Missing } from "./script-status";

export default definePage({
  path: "/modules",
  title: "Modules",
  right: api.modulesGet.scope,
  nav: { section: "Develop", icon: Blocks, order: 10 },
  component: ModulesPage,
});

function ModulesPage() {
  const modules = useData(["modules"], () => api.modulesGet({}), { every });
  const { version = 0, nodes = [], warnings = [] } = modules.data ?? {};
  return (
    <Page
      title="Modules"
      description="The game's server code. Calls are counted on all nodes, since each node loaded this version."
      badges={version > 0 && <Badge>Version {version}</Badge>}
      actions={
        <Action
          label="Reload"
          title="Reload the modules"
          icon={RefreshCw}
          right={api.modulesReload.scope}
          danger="This replaces the modules on all nodes with the script_dir of the node that serves this console, and resets the modules' variables."
          description="If any node cannot load the new modules, all nodes keep the current ones. Players stay connected."
          run={() => api.modulesReload({})}
          done="The modules were reloaded"
        />
      }
    >
      {nodes
        .filter((n) => n.error)
        .map((n) => (
          <Alert
            key={n.node}
            color="red"
            icon={<TriangleAlert size={18} />}
            title={`Node ${n.node} cannot load version ${version}`}
          >
            <UserText wrap>{n.error}</UserText>
          </Alert>
        ))}
      <UrlTabs
        tabs={[
          { id: "functions", label: "Functions", content: <Functions /> },
          { id: "files", label: "Files", content: <Files version={version} /> },
          { id: "versions", label: "Versions", content: <Versions active={version} /> },
          { id: "nodes", label: "Nodes", content: <Loaded query={modules}>{(m) => <Nodes {...m} />}</Loaded> },
          {
            id: "warnings",
            label: warnings.length > 0 ? `Warnings (${warnings.length})` : "Warnings",
            content: <Loaded query={modules}>{() => <Warnings warnings={warnings} />}</Loaded>,
          },
        ]}
      />
    </Page>
  );
}

function Functions() {
  const [q] = useParam("q");
  const [sort] = useParam("sort");
  const [missing, setMissing] = useState<number[]>([]);
  async function load(cursor: string) {
    const page = await api.modulesFunctions({ q, sort, cursor });
    setMissing(page.missing);
    return { rows: page.functions, next: page.cursor };
  }
  return (
    <>
      <Group gap="xs">
        <TextFilter param="q" label="Function name" />
        <SelectFilter
          param="sort"
          label="Order"
          options={[
            { value: "", label: "By kind and name" },
            { value: "calls", label: "Most calls" },
            { value: "errors", label: "Most errors" },
            { value: "time", label: "Most time" },
          ]}
        />
      </Group>
      <Missing nodes={missing} />
      <PagedTable
        name="Functions"
        deps={[q, sort]}
        every={every}
        load={load}
        empty={
          q ? (
            "No function matches"
          ) : (
            <Empty icon={Blocks} title="No functions are registered">
              Create a project with <code>throng init</code>, and upload it with <code>throng script deploy</code>.
            </Empty>
          )
        }
        columns={[
          {
            title: "Name",
            value: (f) => f.name,
            render: (f) =>
              f.kind === "rpc" ? (
                <PageLink to={href("/explorer", { endpoint: `rpc/${f.name}` })}>{f.name}</PageLink>
              ) : (
                <Value>{f.name || f.kind}</Value>
              ),
          },
          { title: "Kind", value: (f) => kindLabel(f.kind) },
          { title: "Language", value: (f) => f.language },
          { title: "Calls", value: (f) => f.calls, numeric: true },
          { title: "Errors", value: (f) => f.errors, numeric: true },
          {
            title: "Mean time",
            render: (f) => (f.calls === "0" ? <None /> : formatDuration(f.seconds / Number(f.calls))),
            numeric: true,
          },
          { title: "Total time", value: (f) => f.seconds, render: (f) => formatDuration(f.seconds), numeric: true },
          lastErrorColumn,
        ]}
      />
    </>
  );
}

function Files({ version }: { version: number }) {
  const [q] = useParam("file");
  return (
    <>
      <TextFilter param="file" label="File name" />
      <PagedTable
        name="Files"
        deps={[q, version]}
        empty={q ? "No file matches" : "No files are deployed"}
        load={(cursor) => api.modulesFiles({ q, cursor }).then((r) => ({ rows: r.files, next: r.cursor }))}
        columns={[
          { title: "Path", value: (f) => f.path },
          { title: "Size", value: (f) => f.bytes, render: (f) => formatBytes(f.bytes), numeric: true },
        ]}
      />
    </>
  );
}

/** Shows a rollback's warnings until they are closed, because only its reply names the stopped jobs and gifts. */
function showWarnings({ warnings = [] }: Modules) {
  for (const text of warnings) {
    notifications.show({ color: "orange", autoClose: false, message: <UserText wrap>{text}</UserText> });
  }
}

function Versions({ active }: { active: number }) {
  const query = useData(["module versions", active], () => api.modulesVersions({}));
  return (
    <Loaded query={query}>
      {({ versions }) => (
        <DataTable
          name="Versions"
          rows={versions}
          empty="No versions are kept"
          columns={[
            { title: "Version", value: (v) => v.version },
            { title: "Deployed", render: (v) => <Time value={v.deployed} /> },
            { title: "SHA-256", value: (v) => v.sha256.slice(0, 12) },
            { title: "State", value: (v) => v.state },
            {
              title: "Action",
              render: ({ version, state }) =>
                state !== "active" && (
                  <Action
                    label="Roll back"
                    title={`Roll back to version ${version}`}
                    icon={Undo2}
                    right={api.modulesRollback.scope}
                    danger="This deploys that version's files to all nodes, under a new number. It stops the jobs and gifts of later versions."
                    run={() => api.modulesRollback({ version })}
                    done="The modules were rolled back"
                    onDone={showWarnings}
                  />
                ),
            },
          ]}
        />
      )}
    </Loaded>
  );
}

function Nodes({ nodes, version }: Modules) {
  return (
    <DataTable
      name="Nodes"
      rows={nodes}
      columns={[
        { title: "Node", value: (n) => `Node ${n.node}` },
        { title: "Version", value: (n) => n.version || undefined },
        ...(nodes.some((n) => n.build) ? [{ title: "Go build", value: (n: Modules["nodes"][number]) => n.build }] : []),
        {
          title: "State",
          render: (n) =>
            n.version === version ? <Badge color="teal">Up to date</Badge> : <Badge color="orange">Behind</Badge>,
        },
      ]}
    />
  );
}

function Warnings({ warnings }: { warnings: string[] }) {
  return (
    <DataTable
      name="Warnings"
      rows={warnings}
      empty="The modules loaded without warnings"
      columns={[{ title: "Warning", render: (text) => <UserText wrap>{text}</UserText> }]}
    />
  );
}
