import { Combobox, Kbd, TextInput, useCombobox } from "@mantine/core";
import { useHotkeys } from "@mantine/hooks";
import { Search } from "lucide-react";
import { useEffect, useRef, useState } from "react";
import { useNavigate } from "react-router";
import { href, type PageDeclaration } from "../ui";

/** The box in the header that opens a page by name, or passes its text to a page's search. */
export function Jump({ pages }: { pages: PageDeclaration[] }) {
  const [text, setText] = useState("");
  const input = useRef<HTMLInputElement>(null);
  const navigate = useNavigate();
  const box = useCombobox();
  const { selectFirstOption } = box;
  useHotkeys([["mod+K", () => input.current?.focus()]], []);
  useEffect(() => void selectFirstOption(), [text, selectFirstOption]);

  const q = text.trim();
  const options = [
    ...pages
      .filter((p) => p.nav && p.title.toLowerCase().includes(q.toLowerCase()))
      .map((p) => ({ to: p.path, label: p.title })),
    ...pages
      .filter((p) => p.searchable && q)
      .map((p) => ({ to: href(p.path, { q }), label: `Search ${p.title.toLowerCase()} for “${q}”` })),
  ];
  function open(to: string) {
    setText("");
    void navigate(to);
    document.querySelector("main")?.focus();
  }
  return (
    <Combobox store={box} onOptionSubmit={open} shadow="md" keepMounted={false}>
      <Combobox.Target>
        <TextInput
          ref={input}
          aria-label="Go to"
          placeholder="Find a player or a page"
          variant="filled"
          flex="0 1 360px"
          leftSection={<Search size={15} />}
          rightSection={<Kbd size="xs">Ctrl K</Kbd>}
          rightSectionWidth={64}
          rightSectionPointerEvents="none"
          value={text}
          onChange={(e) => {
            setText(e.target.value);
            box.openDropdown();
          }}
          onFocus={() => box.openDropdown()}
          onBlur={() => box.closeDropdown()}
        />
      </Combobox.Target>
      <Combobox.Dropdown>
        <Combobox.Options mah={360} style={{ overflowY: "auto" }}>
          {options.map(({ to, label }) => (
            <Combobox.Option key={to} value={to}>
              {label}
            </Combobox.Option>
          ))}
          {options.length === 0 && <Combobox.Empty>No page has this name</Combobox.Empty>}
        </Combobox.Options>
      </Combobox.Dropdown>
    </Combobox>
  );
}
