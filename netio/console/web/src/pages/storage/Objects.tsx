import { api, type StoredObject } from "../../api.gen";
import { href, PagedTable, PageLink, PlayerLink, TextFilter, Time, useParam, UserText } from "../../ui";
import { JsonCell, Toolbar } from "../players/parts";
import { NewObject, ObjectActions } from "./actions";

const objectUrl = (o: StoredObject) =>
  href("/storage/object", { collection: o.collection, key: o.key, player: o.user_id });

/** The search by key, which the server offers within one player's collection. */
export const KeyFilter = () => <TextFilter param="key" label="Beginning of the key" />;

/** The objects of a collection, of a player, or of both. */
export function Objects({ collection, owner }: { collection: string; owner: string }) {
  const [key] = useParam("key");
  const filter = { collection, user_id: owner || undefined, key_prefix: collection && owner && key };
  return (
    <PagedTable
      name="Objects"
      deps={[filter]}
      load={(cursor) => api.storageList({ ...filter, cursor }).then((r) => ({ rows: r.objects, next: r.cursor }))}
      empty="No objects found"
      columns={[
        { title: "User id", value: (o) => o.user_id, exportOnly: true },
        {
          title: "Owner",
          value: (o) => o.username,
          render: (o) => <PlayerLink id={o.user_id} name={o.username} />,
          exportOnly: !!owner,
        },
        {
          title: "Collection",
          value: (o) => o.collection,
          render: (o) => <UserText width={160}>{o.collection}</UserText>,
          exportOnly: !owner,
        },
        {
          title: "Key",
          value: (o) => o.key,
          render: (o) => (
            <PageLink to={objectUrl(o)}>
              <UserText width={180}>{o.key}</UserText>
            </PageLink>
          ),
        },
        {
          title: "Value",
          value: (o) => o.value,
          render: (o) => <JsonCell title={o.key} text={o.value} width={owner ? 300 : 220} />,
        },
        { title: "Read", value: (o) => o.read, exportOnly: true },
        { title: "Write", value: (o) => o.write, exportOnly: true },
        { title: "Updated", value: (o) => o.updated, render: (o) => <Time value={o.updated} /> },
      ]}
      actions={(o) => <ObjectActions object={o} />}
    />
  );
}

/** The Storage tab of a player's page. */
export function PlayerStorage({ id }: { id: string }) {
  const [collection] = useParam("collection");
  return (
    <>
      <Toolbar
        start={
          <>
            <TextFilter param="collection" label="Collection (exact name)" />
            {collection && <KeyFilter />}
          </>
        }
      >
        <NewObject owner={id} collection={collection} />
      </Toolbar>
      <Objects collection={collection} owner={id} />
    </>
  );
}
