// The inputs of a dialog's form. Each function takes a label and returns a Field.
import { Checkbox, NativeSelect, SimpleGrid, Textarea, TextInput } from "@mantine/core";
import type { ReactNode } from "react";
import { formatTime, type Numeric } from "./format";
import { JsonEditor } from "./json";
import { compactJson, indentJson, jsonError } from "./jsontext";

/** One input of a form. Write your own if none of the functions below fits. */
export interface Field<T> {
  initial: T;
  render(value: T, set: (value: T) => void, error: string | undefined): ReactNode;
  /** Returns a message if the value is invalid. */
  check?(value: T): string | undefined;
  /** Converts a valid value to the form in which it is submitted. */
  finish?(value: T): T;
  /** Takes half of the form's width. */
  half?: boolean;
}

export type Options<T extends string = string> = readonly (T | { value: T; label: string })[];

interface Settings<T> {
  initial?: T;
  description?: string;
  half?: boolean;
}

interface TextSettings<T = string> extends Settings<T> {
  required?: boolean;
  placeholder?: string;
  /** Validates a value that is not empty. */
  check?: (value: string) => string | undefined;
}

function inputProps(label: string, { description, placeholder, required }: TextSettings) {
  return { label, description, placeholder, withAsterisk: required, "aria-required": required };
}

export function text(label: string, s: TextSettings & { type?: "password" | "datetime-local" } = {}): Field<string> {
  return {
    initial: s.initial ?? "",
    half: s.half,
    check: (value) => (value ? s.check?.(value) : s.required ? "This field is required." : undefined),
    render: (value, set, error) => (
      <TextInput
        {...inputProps(label, s)}
        type={s.type}
        autoComplete="off"
        value={value}
        error={error}
        onChange={(e) => set(e.target.value)}
      />
    ),
  };
}

/** The name of a collection, key or currency. A pasted space would make it a different name. */
export function name(label: string, s: TextSettings = {}): Field<string> {
  const check = (value: string) =>
    value === value.trim() || value === s.initial ? s.check?.(value) : "Remove the space at the beginning or end.";
  return text(label, { ...s, check });
}

const lengths = { "1 hour": 3600, "1 day": 86_400, "3 days": 3 * 86_400, "7 days": 7 * 86_400, "30 days": 30 * 86_400 };

/** One of the usual lengths of a sanction, in seconds, or one of the further options. */
export function duration(label: string, more: { value: string; label: string }[] = [], s: Settings<string> = {}) {
  const usual = Object.entries(lengths).map(([label, seconds]) => ({ label, value: String(seconds) }));
  return select(label, [...usual, ...more], s);
}

/** A file, which is submitted as a data URL. */
export function file(label: string, s: TextSettings = {}): Field<string> {
  function read(chosen: File | undefined, set: (value: string) => void) {
    if (!chosen) return set("");
    const reader = new FileReader();
    reader.onload = () => set(reader.result as string);
    reader.readAsDataURL(chosen);
  }
  return {
    ...text(label, s),
    render: (_, set, error) => (
      <TextInput
        {...inputProps(label, s)}
        type="file"
        styles={{ input: { alignContent: "center" } }}
        error={error}
        onChange={(e) => read(e.target.files?.[0], set)}
      />
    ),
  };
}

/** Returns the contents of a file field in base64. */
export const base64Of = (dataUrl: string) => dataUrl.slice(dataUrl.lastIndexOf(",") + 1);

export function multiline(label: string, s: TextSettings = {}): Field<string> {
  return {
    ...text(label, s),
    render: (value, set, error) => (
      <Textarea {...inputProps(label, s)} rows={3} value={value} error={error} onChange={(e) => set(e.target.value)} />
    ),
  };
}

/** A 64-bit integer. It is submitted as decimal text, so that it is never rounded. */
export function integer(label: string, s: TextSettings<Numeric> & { min?: number; max?: number } = {}): Field<string> {
  const { min = -(2n ** 63n), max = 2n ** 63n - 1n } = s;
  function check(value: string) {
    if (!/^[+-]?\d+$/.test(value.trim())) return "Enter a whole number.";
    if (BigInt(value) < min) return `The minimum is ${min}.`;
    return BigInt(value) > max ? `The maximum is ${max}.` : s.check?.(value);
  }
  return {
    ...text(label, { ...s, initial: s.initial?.toString(), check }),
    finish: (value) => value && BigInt(value).toString(),
  };
}

/** A time that is entered in the browser's time zone and submitted in RFC 3339 format. */
export function time(label: string, s: TextSettings = {}): Field<string> {
  const initial = s.initial && formatTime(new Date(s.initial)).replace(" ", "T");
  const check = (value: string) => (isNaN(Date.parse(value)) ? "Enter a valid time." : s.check?.(value));
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone.replaceAll("_", " ");
  return {
    ...text(`${label} · ${zone}`, { ...s, initial, check, type: "datetime-local" }),
    finish: (value) => value && new Date(value).toISOString(),
  };
}

/** A larger document opens with only its outer levels indented. */
const editorLinesMax = 500;

/** JSON text. It is indented for editing and submitted without whitespace. */
export function json(label: string, s: TextSettings = {}): Field<string> {
  return {
    ...text(label, {
      ...s,
      initial: indentJson(s.initial ?? "", editorLinesMax),
      check: (value) => jsonError(value) ?? s.check?.(value),
    }),
    finish: compactJson,
    render: (value, set, error) => <JsonEditor {...inputProps(label, s)} value={value} error={error} onChange={set} />,
  };
}

/** One of several options. The first is selected by default. */
export function select<T extends string>(label: string, options: Options<T>, s: Settings<T> = {}): Field<T> {
  const first = options[0];
  return {
    initial: s.initial ?? (typeof first === "object" ? first.value : (first as T)),
    half: s.half,
    render: (value, set) => (
      <NativeSelect
        label={label}
        description={s.description}
        data={options}
        value={value}
        onChange={(e) => set(e.target.value as T)}
      />
    ),
  };
}

export function checkbox(label: string, s: Settings<boolean> = {}): Field<boolean> {
  return {
    initial: s.initial ?? false,
    half: s.half,
    render: (value, set) => (
      <Checkbox label={label} description={s.description} checked={value} onChange={(e) => set(e.target.checked)} />
    ),
  };
}

/** One or more of several options. */
export function checkboxes<T extends string>(label: string, options: readonly T[], s: Settings<T[]> = {}): Field<T[]> {
  return {
    initial: s.initial ?? [],
    check: (value) => (value.length === 0 ? "Choose at least one." : undefined),
    render: (value, set, error) => (
      <Checkbox.Group label={label} description={s.description} value={value} error={error} onChange={set}>
        <SimpleGrid cols={2} spacing="xs" my="xs">
          {options.map((option) => (
            <Checkbox key={option} value={option} label={option} />
          ))}
        </SimpleGrid>
      </Checkbox.Group>
    ),
  };
}
