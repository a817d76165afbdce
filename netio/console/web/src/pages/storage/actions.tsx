import { Plus } from "lucide-react";
import { api, type StoredObject } from "../../api.gen";
import { Action, field } from "../../ui";
import { Name } from "../players/parts";

/** The label of each permission. Your backend and scripts always have access. */
export const access: Record<string, string> = { owner: "Owner", all: "All players", none: "Server only" };

function contentFields({ value, read, write }: Pick<StoredObject, "value" | "read" | "write">) {
  const options = Object.entries(access).map(([value, label]) => ({ value, label }));
  return {
    value: field.json("Value", { initial: value, required: true }),
    read: field.select("Readable by", options, { initial: read, half: true }),
    write: field.select(
      "Writable by",
      options.filter((o) => o.value !== "all"),
      { initial: write, half: true },
    ),
  };
}

/** Creates an object for a player, or a global object if there is no owner. */
export function NewObject({ owner, collection }: { owner?: string; collection?: string }) {
  return (
    <Action
      label={owner ? "New object" : "New global object"}
      submit="Create"
      icon={Plus}
      primary
      wide
      right={api.storageWrite.scope}
      description={!owner && "A global object has no owner. To give a player an object, use the player's Storage tab."}
      fields={{
        collection: field.name("Collection", { initial: collection, required: true, half: true }),
        key: field.name("Key", { required: true, half: true }),
        ...contentFields({ value: "{}", read: owner ? "owner" : "none", write: owner ? "owner" : "none" }),
      }}
      run={(v) => api.storageWrite({ user_id: owner, ...v })}
      done="The object is created"
    />
  );
}

/** The buttons that edit and delete the given version of an object. */
export function ObjectActions({ object: o, onDeleted }: { object: StoredObject; onDeleted?: () => unknown }) {
  const target = { user_id: o.user_id, collection: o.collection, key: o.key, version: o.version };
  const name = (
    <>
      <Name>{o.key}</Name> in <Name>{o.collection}</Name>{" "}
      {o.user_id ? (
        <>
          of <Name>{o.username ?? o.user_id}</Name>
        </>
      ) : (
        "(global)"
      )}
    </>
  );
  return (
    <>
      <Action
        label="Edit"
        title="Edit object"
        submit="Save"
        wide
        right={api.storageWrite.scope}
        description={<>You are editing {name}. Saving fails if the object has changed meanwhile.</>}
        fields={contentFields(o)}
        run={({ value, read, write }) =>
          api.storageWrite({
            ...target,
            value,
            read: read === o.read ? undefined : read,
            write: write === o.write ? undefined : write,
          })
        }
        done="The object is saved"
      />
      <Action
        label="Delete"
        title="Delete object"
        right={api.storageDelete.scope}
        danger={<>This permanently deletes {name}. It cannot be undone.</>}
        run={() => api.storageDelete(target)}
        done="The object is deleted"
        onDone={onDeleted}
      />
    </>
  );
}
