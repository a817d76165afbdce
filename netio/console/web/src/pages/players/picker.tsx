import { Loader, Select, type SelectProps } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { UserSearch } from "lucide-react";
import { useState } from "react";
import { api, type FoundPlayer } from "../../api.gen";
import { field, revealHidden, useData, useParam } from "../../ui";

function useSearch(q: string) {
  return useData(["player suggestions", q], () => api.playerSearch({ q, limit: 8 }), { enabled: q !== "" });
}

/** A search box whose value is the chosen player's user id, or "". */
function PlayerSelect({ id, set, error, ...rest }: SelectProps & { id: string; set: (id: string) => void }) {
  const [text, setText] = useState("");
  const [q] = useDebouncedValue(text, 250);
  const [picked, setPicked] = useState<FoundPlayer>();
  const linked = useSearch(picked?.user_id === id ? "" : id).data?.players[0]; // for an id from the URL
  const chosen = [picked, linked].find((p) => p?.user_id === id);
  const found = useSearch(q);
  const players = found.data?.players ?? [];
  const options = new Map(players.map((p) => [p.user_id, p.username]));
  if (id) options.set(id, chosen?.username ?? id);
  const idle = found.data && q === text ? "No player matches" : "Type a name, e-mail address or id";
  return (
    <Select
      {...rest}
      searchable
      clearable
      allowDeselect={false}
      clearButtonProps={{ "aria-label": "Clear the player", "aria-hidden": false, tabIndex: 0 }}
      leftSection={found.isFetching ? <Loader size={14} /> : <UserSearch size={15} />}
      data={[...options].map(([value, name]) => ({ value, label: revealHidden(name) }))}
      filter={(all) => all.options}
      nothingFoundMessage={found.error?.message ?? idle}
      error={error}
      value={id || null}
      onInput={(e) => setText(e.currentTarget.value)}
      onChange={(next) => {
        setPicked(players.find((p) => p.user_id === next));
        setText("");
        set(next ?? "");
      }}
    />
  );
}

/** A required form field that searches for a player and yields the user id. */
export function playerField(label: string): field.Field<string> {
  return {
    initial: "",
    check: (id) => (id ? undefined : "Choose a player from the list."),
    render: (id, set, error) => <PlayerSelect label={label} withAsterisk id={id} set={set} error={error} />,
  };
}

/** A filter that keeps a user id in the URL as ?player=. */
export function PlayerFilter({ placeholder = "Filter by player" }) {
  const [id, set] = useParam("player");
  return <PlayerSelect aria-label="Player" placeholder={placeholder} w={260} id={id} set={set} />;
}
