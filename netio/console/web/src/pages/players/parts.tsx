import { Badge, Group, Text, UnstyledButton } from "@mantine/core";
import type { ReactNode } from "react";
import type { Player } from "../../api.gen";
import { JsonView, useDialog, UserText } from "../../ui";

/** A row above a table, with a note or filters on the left and buttons on the right. */
export function Toolbar({ start, children }: { start?: ReactNode; children: ReactNode }) {
  return (
    <Group gap="xs">
      <Group gap="xs" mr="auto">
        {typeof start === "string" ? (
          <Text size="sm" c="dimmed">
            {start}
          </Text>
        ) : (
          start
        )}
      </Group>
      {children}
    </Group>
  );
}

/** An emphasised name within a sentence. */
export function Name({ children }: { children: string | undefined }) {
  return (
    <b>
      <UserText width={240}>{children}</UserText>
    </b>
  );
}

/** The beginning of a JSON text. A click shows all of it. */
export function JsonCell({ title, text, width }: { title: string; text: string; width?: number }) {
  const open = useDialog();
  return (
    <UnstyledButton
      fz="inherit"
      disabled={!text}
      onClick={() => open({ title, wide: true, content: () => <JsonView text={text} /> })}
    >
      <UserText mono width={width}>
        {text}
      </UserText>
    </UnstyledButton>
  );
}

export function BanBadges({ player }: { player: Pick<Player, "banned" | "shadowed" | "muted_until"> }) {
  return (
    <>
      {player.banned && <Badge color="red">Banned</Badge>}
      {player.muted_until && <Badge color="yellow">Muted</Badge>}
      {player.shadowed && <Badge color="orange">Shadow-banned</Badge>}
    </>
  );
}
