import { NativeSelect, TextInput } from "@mantine/core";
import { useDebouncedCallback } from "@mantine/hooks";
import { Search } from "lucide-react";
import { useState } from "react";
import type { Options } from "./field";
import { useParam } from "./url";

interface FilterProps {
  /** The query parameter that holds the value. The page reads it with useParam. */
  param: string;
  label: string;
}

/** A search box that updates the URL when typing pauses. */
export function TextFilter({ param, label, width = 260 }: FilterProps & { width?: number }) {
  const [value, setValue] = useParam(param);
  const [draft, setDraft] = useState<string>();
  const commit = useDebouncedCallback((text: string) => {
    setValue(text, { replace: value !== "" });
    setDraft(undefined);
  }, 250);
  return (
    <TextInput
      type="search"
      aria-label={label}
      placeholder={label}
      w={width}
      leftSection={<Search size={15} />}
      value={draft ?? value}
      onChange={(e) => {
        setDraft(e.target.value);
        commit(e.target.value);
      }}
      onKeyDown={(e) => e.key === "Enter" && commit.flush()}
    />
  );
}

/** A drop-down list that updates the URL. The fallback is selected if the URL has no value. */
export function SelectFilter({
  param,
  label,
  options,
  fallback,
}: FilterProps & { options: Options; fallback?: string }) {
  const [value, setValue] = useParam(param, fallback);
  return (
    <NativeSelect
      aria-label={label}
      maw={280}
      data={options}
      value={value}
      onChange={(e) => setValue(e.target.value)}
    />
  );
}
