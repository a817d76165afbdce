import { Checkbox, SimpleGrid } from "@mantine/core";
import { api, type Grant, type Scope } from "../../api.gen";
import { type field, useData } from "../../ui";

/** Loads the scopes that a key or a limited account can have. */
export function useGrants() {
  return useData(["key scopes"], () => api.keyList({ limit: 1 })).data?.scopes;
}

export function scopesField(grants: Grant[], initial: Scope[] = []): field.Field<Scope[]> {
  return {
    initial,
    check: (value) => (value.length === 0 ? "Choose at least one." : undefined),
    render: (value, set, error) => (
      <Checkbox.Group label="Scopes" withAsterisk value={value} error={error} onChange={set}>
        <SimpleGrid cols={3} spacing="xs" my="xs">
          {grants
            .toSorted((a, b) => a.scope.localeCompare(b.scope))
            .map((g) => (
              <Checkbox size="xs" radius="sm" key={g.scope} value={g.scope} label={g.scope} description={g.doc} />
            ))}
        </SimpleGrid>
      </Checkbox.Group>
    ),
  };
}
