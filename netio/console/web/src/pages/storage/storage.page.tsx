import { Database } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Empty, href, Page, PagedTable, PageLink, TextFilter, useParam } from "../../ui";
import { NewObject } from "./actions";

export default definePage({
  path: "/storage",
  title: "Storage",
  right: api.storageCollections.scope,
  nav: { section: "Game", icon: Database, order: 30 },
  component: Storage,
});

function Storage() {
  const [prefix] = useParam("q");
  return (
    <Page
      title="Storage"
      description="Your game's JSON objects, such as inventories and saved games, by collection."
      actions={<NewObject />}
    >
      <TextFilter param="q" label="Beginning of the name" />
      <PagedTable
        name="Collections"
        deps={[prefix]}
        load={(cursor) =>
          api.storageCollections({ prefix, cursor, limit: 25 }).then((r) => ({ rows: r.collections, next: r.cursor }))
        }
        empty={
          <Empty icon={Database} title="No collections found">
            A collection exists while it has an object. Names are case-sensitive.
          </Empty>
        }
        columns={[
          {
            title: "Collection",
            value: (name) => name,
            render: (name) => <PageLink to={href("/storage/collection", { name })}>{name}</PageLink>,
          },
        ]}
      />
    </Page>
  );
}
