import { Code, Text } from "@mantine/core";
import { Archive, Database, Download } from "lucide-react";
import { api, type Checkpoint } from "../../api.gen";
import {
  Action,
  definePage,
  download,
  Empty,
  Facts,
  Failure,
  field,
  formatBytes,
  formatDuration,
  Loaded,
  Page,
  PageLink,
  Panel,
  Time,
  useCan,
  useData,
} from "../../ui";
import { every, useCluster } from "./status";

export default definePage({
  path: "/backups",
  title: "Backups",
  right: api.checkpointGet.scope,
  nav: { section: "Operate", icon: Archive, order: 20 },
  component: Backups,
});

function Backups() {
  const cluster = useCluster();
  return (
    <Page title="Backups" description="Copies of the game's data, made while the server keeps running.">
      <Loaded query={cluster}>
        {({ database_reachable }) => (
          <>
            <BackupFile hasDatabase={database_reachable !== undefined} />
            {database_reachable !== undefined ? (
              <Checkpoints />
            ) : (
              <Panel title="Checkpoints">
                <Empty icon={Database} title="Checkpoints need a database">
                  If <Code>database_url</Code> is set, the server regularly copies its in-memory data to the database.
                </Empty>
              </Panel>
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}

/** Saves the file only once it is complete, so that a failed backup leaves no partial file. */
async function downloadBackup({ keys }: { keys: boolean }) {
  const file = await (await api.backupCreate({ keys: Number(keys) })).blob();
  const name = `backup-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.throng`;
  download(name, file);
  return { name, size: file.size };
}

function BackupFile({ hasDatabase }: { hasDatabase: boolean }) {
  const can = useCan();
  const action = (
    <Action
      primary
      label="Download a backup"
      submit="Download"
      icon={Download}
      right={api.backupCreate.scope}
      description="The file contains the ids that players log in with, so keep it private. Leave this browser tab open until the download ends."
      fields={{
        keys: field.checkbox("Include the server key and token keys", {
          description:
            "This applies to keys in the node's data directory. Anyone with such a file can act as any player.",
        }),
      }}
      run={downloadBackup}
      renderResult={({ name, size }) => (
        <>
          <Text>Downloaded {formatBytes(size)}. To check the file, run:</Text>
          <Code block>throng backup verify {name}</Code>
        </>
      )}
    />
  );
  return (
    <Panel title="Backup file" description="A snapshot of the data on all nodes at one moment." actions={action}>
      <Facts
        items={{
          Contents: hasDatabase ? "All game data, including the database's records" : "All game data",
          "Large or scheduled backups": <Code>throng backup FILE</Code>,
          Restore: <Code>throng restore --data-dir DIR FILE</Code>,
          ...(can("audit.read") && {
            "Earlier backups": <PageLink to="/audit?search=backup.create">Show in the audit log</PageLink>,
          }),
        }}
      />
    </Panel>
  );
}

function facts({ number, created, age, bytes, interval, running }: Checkpoint) {
  return {
    Latest: `${number ? `Checkpoint ${number}` : "None yet"}${running ? " (the next one is being written)" : ""}`,
    ...(number > 0 && {
      Taken: (
        <>
          <Time value={created} /> ({formatDuration(Math.round(age))} ago)
        </>
      ),
      Size: formatBytes(bytes),
    }),
    Schedule: interval ? `Every ${formatDuration(interval)}` : "Only on request",
  };
}

function Checkpoints() {
  const latest = useData(["checkpoint"], () => api.checkpointGet({}), { every });
  const action = (
    <Action
      label="Take a checkpoint"
      right={api.checkpointStart.scope}
      description="The nodes write everything that has changed since the latest checkpoint to the database."
      run={() => api.checkpointStart({})}
      done="Started a checkpoint"
    />
  );
  return (
    <Panel
      title="Checkpoints"
      description="Copies of the in-memory data in the database. If all nodes are lost, you can restore the latest one."
      actions={action}
    >
      <Loaded query={latest}>
        {(checkpoint) => (
          <>
            {checkpoint.error && <Failure title="The last attempt failed" error={new Error(checkpoint.error)} />}
            <Facts items={facts(checkpoint)} />
          </>
        )}
      </Loaded>
    </Panel>
  );
}
