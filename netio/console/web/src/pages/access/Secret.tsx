import { Code, Group, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { Copy } from "../../ui";

/** Shows a secret that cannot be read again, below an explanation. */
export function Secret({ value, children }: { value: string; children: ReactNode }) {
  return (
    <>
      <Text size="sm">{children}</Text>
      <Group gap="xs" wrap="nowrap">
        <Code block flex={1} style={{ userSelect: "all" }}>
          {value}
        </Code>
        <Copy text={value} />
      </Group>
    </>
  );
}
