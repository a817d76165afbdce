import { Database, Upload } from "lucide-react";
import { api } from "../../api.gen";
import {
  Action,
  definePage,
  Empty,
  field,
  href,
  Page,
  PagedTable,
  PageLink,
  plural,
  TextFilter,
  useParam,
} from "../../ui";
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
      actions={
        <>
          <ImportObjects />
          <NewObject />
        </>
      }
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

function ImportObjects() {
  return (
    <Action
      label="Import objects"
      submit="Import"
      icon={Upload}
      right={api.storageImport.scope}
      description="The fields are collection, key, user_id, value, permission_read and permission_write."
      danger="This replaces existing objects with the same owner, collection and key. If the file has an error, nothing is written."
      fields={{ file: field.file("JSON or CSV file", { required: true }) }}
      run={(v) => api.storageImport({ file: field.base64Of(v.file) })}
      renderResult={({ objects }) => `Imported ${plural(objects, "object")}.`}
    />
  );
}
