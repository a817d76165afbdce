import { Grid } from "@mantine/core";
import { useNavigate } from "react-router";
import { api } from "../../api.gen";
import {
  definePage,
  Facts,
  formatBytes,
  href,
  Id,
  JsonView,
  Loaded,
  Page,
  Panel,
  PlayerLink,
  Time,
  useData,
  useParam,
} from "../../ui";
import { access, ObjectActions } from "./actions";

export default definePage({
  path: "/storage/object",
  title: "Object",
  right: api.storageGet.scope,
  component: ObjectPage,
});

function ObjectPage() {
  const navigate = useNavigate();
  const [collection] = useParam("collection");
  const [key] = useParam("key");
  const [user_id] = useParam("player");
  const query = useData(["object", user_id, collection, key], () => api.storageGet({ user_id, collection, key }));
  const list = href("/storage/collection", { name: collection, player: user_id });
  return (
    <Page
      title={key}
      parent={{ title: collection, to: list }}
      actions={query.data && <ObjectActions object={query.data} onDeleted={() => navigate(list, { replace: true })} />}
    >
      <Loaded query={query}>
        {(o) => (
          <Grid>
            <Grid.Col span={{ base: 12, md: 8 }}>
              <Panel title="Value">
                <JsonView text={o.value} />
              </Panel>
            </Grid.Col>
            <Grid.Col span={{ base: 12, md: 4 }}>
              <Panel title="Details">
                <Facts
                  items={{
                    Owner: <PlayerLink id={o.user_id} name={o.username} />,
                    "Readable by": access[o.read],
                    "Writable by": access[o.write],
                    Size: formatBytes(new Blob([o.value]).size),
                    Version: <Id value={o.version} />,
                    Created: <Time value={o.created} />,
                    Updated: <Time value={o.updated} />,
                  }}
                />
              </Panel>
            </Grid.Col>
          </Grid>
        )}
      </Loaded>
    </Page>
  );
}
