import { Box, Group, Stack, Tabs, Text, Title } from "@mantine/core";
import { Fragment, type ReactNode } from "react";
import { useCan, type Right } from "./session";
import { useParam } from "./url";
import { PageLink, UserText, Value } from "./values";

interface SectionProps {
  title?: ReactNode;
  description?: ReactNode;
  /** Buttons to the right of the title. */
  actions?: ReactNode;
  children?: ReactNode;
}

function Heading({ order, title, description, actions, children }: SectionProps & { order: 1 | 2 }) {
  return (
    <Group justify="space-between" gap="xs">
      <Box flex="1 1 10rem" miw={0}>
        <Group gap="xs">
          <Title order={order} maw="100%">
            {typeof title === "string" ? <UserText width={560}>{title}</UserText> : title}
          </Title>
          {children}
        </Group>
        {description && (
          <Text component="div" size="sm" c="dimmed" mt={2}>
            {description}
          </Text>
        )}
      </Box>
      {actions && <Group gap="xs">{actions}</Group>}
    </Group>
  );
}

/** The outermost element of a page. A detail page links to its list with parent. */
export function Page({
  parent,
  badges,
  children,
  ...heading
}: SectionProps & { parent?: { title: string; to: string }; badges?: ReactNode }) {
  return (
    <Stack maw={1500} mx="auto">
      <div>
        {parent && (
          <Box fz="xs" c="dimmed" mb={2}>
            <PageLink to={parent.to}>{parent.title}</PageLink> /
          </Box>
        )}
        <Heading order={1} {...heading}>
          {badges}
        </Heading>
      </div>
      {children}
    </Stack>
  );
}

/** A card with an optional heading. */
export function Panel({ children, ...heading }: SectionProps) {
  return (
    <Stack
      component="section"
      className="panel"
      p="md"
      gap="sm"
      aria-label={typeof heading.title === "string" ? heading.title : undefined}
    >
      {heading.title && <Heading order={2} {...heading} />}
      {children}
    </Stack>
  );
}

/** A card with one prominent figure. */
export function Stat({ label, value, hint }: { label: string; value: ReactNode; hint?: ReactNode }) {
  return (
    <Box className="panel" px="md" py="sm" role="group" aria-label={label}>
      <Box fz="xs" fw={550} c="dimmed">
        {label}
      </Box>
      <Box fz={24} fw={620} lh={1.35} lts="-0.02em">
        <Value>{value}</Value>
      </Box>
      <Box fz="xs" c="dimmed">
        {hint}
      </Box>
    </Box>
  );
}

/** A list of labelled values. */
export function Facts({ items }: { items: Record<string, ReactNode> }) {
  return (
    <dl className="facts">
      {Object.entries(items).map(([label, value]) => (
        <Fragment key={label}>
          <dt>{label}</dt>
          <dd>
            <Value wrap>{value}</Value>
          </dd>
        </Fragment>
      ))}
    </dl>
  );
}

/** Tabs whose selection is kept in the URL as ?tab=. Only the selected tab is rendered. */
export function UrlTabs({ tabs }: { tabs: { id: string; label: string; right?: Right; content: ReactNode }[] }) {
  const can = useCan();
  const allowed = tabs.filter((tab) => can(tab.right));
  const [id, setId] = useParam("tab", allowed[0]?.id);
  const selected = allowed.find((tab) => tab.id === id) ?? allowed[0];
  if (!selected) return null;
  return (
    <Tabs value={selected.id} onChange={(next) => setId(next ?? "")}>
      <Tabs.List mb="md">
        {allowed.map((tab) => (
          <Tabs.Tab key={tab.id} value={tab.id}>
            {tab.label}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      <Tabs.Panel key={selected.id} value={selected.id}>
        <Stack>{selected.content}</Stack>
      </Tabs.Panel>
    </Tabs>
  );
}
