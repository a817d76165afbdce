import { ActionIcon, Anchor, Text } from "@mantine/core";
import { useClipboard } from "@mantine/hooks";
import { Check, CopyIcon } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { formatTime, revealHidden, type Numeric } from "./format";

/** The placeholder for a missing value. */
export const None = () => (
  <Text span inherit c="dimmed">
    –
  </Text>
);

interface UserTextProps {
  children: string | undefined;
  /** Shows the whole text on several lines. */
  wrap?: boolean;
  /** The width in pixels at which a single line is cut off. */
  width?: number;
  mono?: boolean;
}

/** Shows untrusted text, such as a name, so that it cannot disturb the text and layout around it. */
export function UserText({ children, wrap, width = 320, mono }: UserTextProps) {
  if (!children) return <None />;
  // A space at either end of a name would be invisible.
  const shown = wrap ? children : children.slice(0, 1000).replace(/^[^\S\n]|[^\S\n]$/g, "␣");
  const text = revealHidden(shown);
  return (
    <span className={mono ? "user-text mono" : "user-text"} data-wrap={wrap || undefined}>
      {wrap ? (
        <bdi>{text}</bdi>
      ) : (
        <bdi title={text} style={{ maxWidth: width }}>
          {text}
        </bdi>
      )}
    </span>
  );
}

/** A button that copies text. Browsers offer the clipboard only on HTTPS and localhost. */
export function Copy({ text }: { text: string }) {
  const { copy, copied } = useClipboard();
  if (!isSecureContext) return null;
  return (
    <ActionIcon
      size={20}
      variant="subtle"
      color="gray"
      c="dimmed"
      aria-label={copied ? "Copied" : "Copy"}
      style={{ verticalAlign: "middle" }}
      onClick={() => copy(text)}
    >
      {copied ? <Check size={13} /> : <CopyIcon size={13} />}
    </ActionIcon>
  );
}

/** An id with a copy button. Only its beginning is visible unless full is set. */
export function Id({ value, full }: { value: string | undefined; full?: boolean }) {
  if (!value) return <None />;
  return (
    <span className="nowrap">
      <UserText mono width={full ? 520 : 72}>
        {value}
      </UserText>{" "}
      <Copy text={value} />
    </span>
  );
}

/** Shows an RFC 3339 time (value) or a Unix time (seconds or micros). A zero time counts as missing. */
export function Time({ value, seconds, micros }: { value?: string | null; seconds?: Numeric; micros?: Numeric }) {
  const date = new Date(value ?? (seconds ? Number(seconds) * 1000 : Number(micros) / 1000));
  if (!(date.getTime() > 0)) return <None />;
  return (
    <time className="nowrap" dateTime={date.toISOString()} title={date.toUTCString()}>
      {formatTime(date)}
    </time>
  );
}

/** Wraps a string in UserText, and replaces a missing value with a placeholder. */
export function Value({ children, wrap }: { children: ReactNode; wrap?: boolean }) {
  if (typeof children === "boolean") return children ? "Yes" : "No";
  if (typeof children === "string") return <UserText wrap={wrap}>{children}</UserText>;
  return children ?? <None />;
}

/** A link to another view of the console. */
export function PageLink({ to, children }: { to: string; children: ReactNode }) {
  return (
    <Anchor component={Link} to={to} fw={500}>
      <Value>{children}</Value>
    </Anchor>
  );
}

/** A link to a player's page. An empty or all-zero id stands for the server itself. */
export function PlayerLink({ id = "", name }: { id: string | undefined; name?: string }) {
  if (/^[0-]*$/.test(id))
    return (
      <Text span inherit c="dimmed">
        System
      </Text>
    );
  return (
    <PageLink to={`/players/${encodeURIComponent(id)}`}>
      <UserText mono={!name} width={name ? 240 : 72}>
        {name || id}
      </UserText>
    </PageLink>
  );
}
