import { Group } from "@mantine/core";
import { api } from "../../api.gen";
import { definePage, Page, useParam } from "../../ui";
import { PlayerFilter } from "../players/picker";
import { NewObject } from "./actions";
import { KeyFilter, Objects } from "./Objects";

export default definePage({
  path: "/storage/collection",
  title: "Collection",
  right: api.storageList.scope,
  component: Collection,
});

function Collection() {
  const [name] = useParam("name");
  const [owner] = useParam("player");
  return (
    <Page
      title={name}
      parent={{ title: "Storage", to: "/storage" }}
      description="Global objects come first, followed by each player's objects."
      actions={<NewObject owner={owner} collection={name} />}
    >
      <Group gap="xs">
        <PlayerFilter />
        {owner && <KeyFilter />}
      </Group>
      <Objects collection={name} owner={owner} />
    </Page>
  );
}
