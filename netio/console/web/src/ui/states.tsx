import { Alert, Button, Group, Skeleton, Stack, Text, ThemeIcon } from "@mantine/core";
import { CircleAlert, Inbox, type LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import { revealHidden } from "./format";

/** The placeholder for content that is being fetched. */
export function Loading() {
  return (
    <Stack p="md" role="status" aria-label="Loading" aria-busy>
      {["40%", "90%", "75%", "85%"].map((width) => (
        <Skeleton key={width} h={14} w={width} />
      ))}
    </Stack>
  );
}

/** Explains why there is nothing to show. The children can suggest what to do next. */
export function Empty({
  icon: Icon = Inbox,
  title,
  children,
}: {
  icon?: LucideIcon;
  title: string;
  children?: ReactNode;
}) {
  return (
    <Stack align="center" ta="center" gap={6} px="md" py={40}>
      <ThemeIcon variant="light" size={40} radius="xl" mb={4}>
        <Icon size={20} />
      </ThemeIcon>
      <Text fw={550} maw={520}>
        {title}
      </Text>
      {children && (
        <Text component="div" c="dimmed" size="sm" maw={520}>
          {children}
        </Text>
      )}
    </Stack>
  );
}

/** Shows an error, with a button to retry if that is possible. */
export function Failure({ error, title, retry }: { error: Error; title?: string; retry?: () => unknown }) {
  return (
    <Alert color="red" title={title} icon={<CircleAlert size={18} />}>
      <Group justify="space-between" wrap="nowrap">
        <bdi>{revealHidden(error.message)}</bdi>
        {retry && (
          <Button size="compact-sm" variant="default" flex="none" onClick={() => void retry()}>
            Retry
          </Button>
        )}
      </Group>
    </Alert>
  );
}
