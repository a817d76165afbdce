import { Badge, Group } from "@mantine/core";
import { Construction, DoorClosed, DoorOpen, Pencil } from "lucide-react";
import { api, type Maintenance } from "../../api.gen";
import { Action, definePage, Facts, field, Loaded, Page, Panel, PlayerLink, Time, useData } from "../../ui";

export default definePage({
  path: "/maintenance",
  title: "Maintenance",
  right: api.maintenanceGet.scope,
  nav: { section: "Operate", icon: Construction, order: 15 },
  component: MaintenancePage,
});

function MaintenancePage() {
  const query = useData(["maintenance"], () => api.maintenanceGet({}), { every: 2000 });
  return (
    <Loaded query={query}>
      {(m) => (
        <Page
          title="Maintenance"
          description="While the game is closed, only testers, staff and backends get in."
          badges={<Badge color={m.state === "open" ? "teal" : "red"}>The game is {m.state}</Badge>}
          actions={<Switch {...m} />}
        >
          {m.state !== "open" && (
            <Panel title="Closure">
              <Facts
                items={{
                  Message: m.message,
                  Starts: <Time value={m.starts} />,
                  "Expected end": <Time value={m.ends} />,
                  "Grace time for matches": m.grace_seconds !== undefined && `${m.grace_seconds} s`,
                  Testers: (
                    <Group>
                      {m.testers.map((id) => (
                        <PlayerLink key={id} id={id} />
                      ))}
                    </Group>
                  ),
                  "Not yet on nodes": m.behind.join(", "),
                }}
              />
            </Panel>
          )}
          <Panel title="Minimum version" actions={<Require {...m} />}>
            <Facts items={{ Version: m.minimum_version, "Link to the update": m.update_url }} />
          </Panel>
        </Page>
      )}
    </Loaded>
  );
}

function Switch({ state, message, starts, ends, grace_seconds, testers }: Maintenance) {
  return (
    <>
      <Action
        label={state === "open" ? "Close the game" : "Change the closure"}
        icon={DoorClosed}
        right={api.maintenanceClose.scope}
        danger="Players are warned now. At the start, their matches end and they are disconnected."
        fields={{
          message: field.text("Message", { initial: message }),
          starts: field.time(state === "open" ? "Start (by default after the matches' grace time)" : "Start", {
            initial: starts,
          }),
          ends: field.time("Expected end", { initial: ends }),
          grace: field.integer("Grace time for matches, in seconds", { initial: grace_seconds, min: 0, max: 86_400 }),
          testers: field.multiline("Testers, one username or id on each line", { initial: testers.join("\n") }),
        }}
        run={(v) =>
          api.maintenanceClose({
            message: v.message,
            starts: v.starts || undefined,
            ends: v.ends || undefined,
            no_end: !v.ends,
            grace_seconds: v.grace ? Number(v.grace) : undefined,
            testers: v.testers.split("\n").flatMap((line) => line.trim() || []),
          })
        }
        done="The players are being told"
      />
      {state === "closing" && (
        <Action
          label="Close now"
          icon={DoorClosed}
          right={api.maintenanceClose.scope}
          danger="This replaces the planned closure. After the grace time, players are disconnected."
          fields={{ message: field.text("Message") }}
          run={(v) => api.maintenanceClose({ message: v.message || undefined, now: true })}
          done="The players are being told"
        />
      )}
      {state !== "open" && (
        <Action
          label="Open the game"
          icon={DoorOpen}
          right={api.maintenanceOpen.scope}
          description="Throng's SDKs reconnect by themselves."
          run={() => api.maintenanceOpen({})}
          done="Players can return"
        />
      )}
    </>
  );
}

function Require(m: Maintenance) {
  return (
    <Action
      label="Set the version"
      icon={Pencil}
      right={api.maintenanceRequire.scope}
      danger="Older builds, and builds that send no version, are disconnected at once."
      fields={{
        version: field.text('Version, or "none" to let all builds in', { initial: m.minimum_version }),
        url: field.text("Link to the update", { initial: m.update_url }),
      }}
      run={(v) => api.maintenanceRequire(v)}
      done="The minimum version was set"
    />
  );
}
