import { Box, Textarea, type TextareaProps } from "@mantine/core";
import { useMemo } from "react";
import { revealHidden } from "./format";
import { indentJson, jsonError, tokenize } from "./jsontext";
import { Copy } from "./values";

/** Longer documents are shown without colours, which need one element per token. */
const highlightLengthMax = 50_000;

function highlight(text: string) {
  if (text.length > highlightLengthMax || jsonError(text)) return text;
  return tokenize(text).map((token, i, all) => {
    if (!/^["\w-]/.test(token)) return token;
    const kind = all[i + 1] === ":" ? "key" : token.startsWith('"') ? "string" : "literal";
    return (
      <span key={i} className={`json-${kind}`}>
        {token}
      </span>
    );
  });
}

/** Shows JSON text, indented and with exact numbers. Other text is shown as it is. */
export function JsonView({ text }: { text: string }) {
  const content = useMemo(() => highlight(revealHidden(indentJson(text))), [text]);
  return (
    <Box pos="relative">
      <pre className="json mono" tabIndex={0}>
        {content}
      </pre>
      <Box pos="absolute" top={8} right={16}>
        <Copy text={text} />
      </Box>
    </Box>
  );
}

type EditorProps = Omit<TextareaProps, "value" | "onChange"> & { value: string; onChange: (text: string) => void };

/** Edits JSON as text and shows syntax errors. In a dialog, use field.json. */
export function JsonEditor({ value, onChange, error, ...rest }: EditorProps) {
  return (
    <Textarea
      classNames={{ input: "mono" }}
      spellCheck={false}
      resize="vertical"
      rows={Math.max(4, value.split("\n", 16).length)}
      {...rest}
      value={value}
      onChange={(e) => onChange(e.target.value)}
      error={error ?? (value.trim() && jsonError(value))}
    />
  );
}
